//! Leaves an activity and returns to it, which must then have the walk's key, file and lines.

use serde_json::{Value, json};

use super::checks::{Fault, FaultKind, ensure, line_marks};
use super::walker::Walker;

/// The first four close the browser.
pub(super) const WAYS: [&str; 6] =
    ["front page", "address", "arrow", "links", "section", "other activity"];
/// How often another's link is looked at in between.
const LINKS: usize = 2;

impl Walker {
    pub(super) fn leave_and_return(&mut self, way: &str, mark: &str) -> Result<(), Fault> {
        if self.lab.eval("return walk.isInOwnSession()") != true {
            return Ok(());
        }
        let put = format!("etcdctl --dial-timeout=1s --command-timeout=1s put {mark} {mark}");
        let [Some(file), Some(key)] =
            [format!("echo {mark} | tee /tmp/{mark}"), put].map(|line| self.try_exec(&line))
        else {
            return Ok(());
        };
        // The key may have been what a drill asked for.
        let before = self.look();
        if self.lab.eval("return walk.isInOwnSession()") != true {
            return Ok(());
        }

        let address = self.lab.eval("return walk.addressOfActivity()");
        self.go_away_and_back(way, address.as_str());
        self.lab.wait_until("the activity", || self.lab.eval("return walk.isSettled()") == true);

        let describe = |what: &str, seen: &str| {
            format!("after {way} from {}, the {what} is missing: {seen}", before.session)
        };
        let lines = line_marks(&before.blocks);
        let after = self.look();
        let has_lines =
            !after.has_prompt || lines.iter().all(|it| line_marks(&after.blocks).contains(it));
        ensure(has_lines, FaultKind::NotContinued, || describe("output", &format!("{lines:?}")))?;
        for (what, is_made, line) in [
            ("file", file.trim() == mark, format!("cat /tmp/{mark}")),
            ("key", key.trim() == "OK", format!("etcdctl --command-timeout=20s get {mark}")),
        ] {
            let seen = if is_made { self.try_exec(&line).unwrap_or_default() } else { continue };
            ensure(seen.lines().any(|it| it == mark), FaultKind::NotContinued, || {
                describe(what, &seen)
            })?;
        }
        Ok(())
    }

    /// A playground has no `address` that continues it.
    fn go_away_and_back(&mut self, way: &str, address: Option<&str>) {
        let click = |id: &str| {
            self.lab.eval(&format!("document.querySelector('[data-testid={id}]')?.click()"))
        };
        match way {
            "section" => {
                click("lessons-button");
                self.lab.wait_until(way, || {
                    self.lab.eval("return location.search.startsWith('?lessons')") == true
                });
                self.lab.eval("history.back()");
                return self.lab.wait_until(way, || {
                    self.lab.eval("return location.search.startsWith('?lessons')") == false
                });
            }
            "arrow" => _ = click("lesson-leave"),
            _ => {}
        }
        let link = self.lab.eval("return etcdlab.link({moment: true})");
        let link = link.as_str().and_then(|it| Some(&it[it.find('?')?..])).expect("a link");

        if way == "other activity" {
            self.begin_visit("?puzzle=first-election");
        } else {
            self.restart_browser();
        }
        for _ in (0..LINKS).filter(|_| way == "links") {
            self.begin_visit(link);
            self.lab.close_page();
        }

        match address.filter(|_| way != "front page" && way != "arrow") {
            Some(address) => self.begin_visit(address),
            None if way == "address" => {
                self.begin_visit("?lessons");
                self.lab.id("playground-button").click();
                self.lab.wait_until(way, || {
                    self.lab.eval("return !!document.querySelector('li.block')") == true
                });
            }
            None => self.begin_visit(""),
        }
    }

    /// The output of a command, unless the page refuses it or it does not end.
    fn try_exec(&self, line: &str) -> Option<String> {
        let done = self.lab.try_await_promise("walk.exec(args[0])", vec![json!(line)]);
        done.ok().as_ref().and_then(Value::as_str).map(String::from)
    }
}
