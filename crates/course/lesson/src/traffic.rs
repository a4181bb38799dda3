//! Generates the set-up commands that start an incident's application.
//!
//! The application is an ordinary systemd unit on the first machine, so the learner can inspect it
//! like any other client. Crate `judge` reads its log.

use judge::TRAFFIC_LOG;

use crate::manifest::TrafficRow;
use crate::validator::split_attempt_lines;

/// Installs and starts the application, then causes the incident.
pub(crate) fn setup_commands(traffic: &TrafficRow) -> Vec<String> {
    let write = traffic.write.trim();
    let every_s = traffic.every_s.unwrap_or(1).max(1);
    let install = format!(
        r#"cat > /usr/local/bin/orders-app <<'ORDERS'
#!/bin/bash
# Stores one order after another and logs each result.
n=$(cat {TRAFFIC_LOG} 2>/dev/null | wc -l)
while true; do
  n=$((n + 1))
  if error=$({write} 2>&1 >/dev/null); then
    echo "time=$(date +%s) order=$n status=ok"
  else
    echo "time=$(date +%s) order=$n status=failed ${{error##*$'\n'}}"
  fi >> {TRAFFIC_LOG}
  sleep {every_s}
done
ORDERS
chmod +x /usr/local/bin/orders-app
cat > /etc/systemd/system/orders-app.service <<'ORDERS'
[Unit]
Description=Orders application, which logs to {TRAFFIC_LOG}

[Service]
Environment=HOME=/root
ExecStart=/usr/local/bin/orders-app
Restart=always
ORDERS
systemctl daemon-reload
systemctl start orders-app
"#
    );
    std::iter::once(install).chain(split_attempt_lines(&traffic.then)).collect()
}
