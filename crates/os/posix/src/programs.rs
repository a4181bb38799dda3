//! The names of all programs that the shell knows, for code that must not link the programs.

/// The programs that a machine may have installed. Each gets a file in `/usr/bin` or `/usr/sbin`.
#[rustfmt::skip]
pub const IN_THIS_LAB: &[&str] = &[
    "etcd", "etcdctl", "etcdutl", "lab", "basename", "chgrp", "chmod", "chown", "cp", "df",
    "dirname", "du", "find", "install", "ln", "ls", "mkdir", "mktemp", "mv", "readlink", "realpath",
    "rm", "rmdir", "stat", "sync", "touch", "truncate", "curl", "getent", "ip", "lsof", "nc", "netcat",
    "netstat", "scp", "ss", "ssh", "wget", "adduser", "addgroup", "arch", "clear", "date", "env",
    "groupadd", "groupdel", "groups", "hostname", "id", "iptables", "iptables-restore",
    "iptables-save", "nano", "vi", "vim", "nohup", "nproc", "pgrep", "pkill", "pidof", "printenv",
    "ps", "runuser", "sleep", "su", "sudo", "timeout", "uname", "useradd", "userdel", "usermod",
    "watch", "which", "whoami", "awk", "mawk", "gawk", "base64", "cat", "cmp", "column", "comm",
    "cut", "dd", "diff", "egrep", "fgrep", "grep", "envsubst", "expand", "expr", "fold", "gunzip",
    "gzip", "zcat", "head", "hexdump", "join", "jq", "python3", "less", "more", "nl", "od", "paste",
    "rev", "sed", "seq", "sha1sum", "sha256sum", "sha512sum", "md5sum", "sort", "split", "strings",
    "tac", "tail", "tar", "tee", "tr", "uniq", "wc", "xargs", "xxd", "yes", "yq", "[", "echo",
    "false", "kill", "printf", "pwd", "test", "true", "apt", "apt-get", "apt-mark", "auger", "bash",
    "cfssl", "cfssl-certinfo", "cfssljson", "containerd", "crictl", "crontab", "journalctl",
    "kubeadm", "kubectl", "kubelet", "logger", "openssl", "reboot", "run-parts", "service", "sh",
    "shutdown", "systemctl", "systemd-analyze",
];

/// Programs of a Debian server or an exam machine, and those that etcd's documentation names. They
/// answer `NAME: not in this lab` with status 127, so that they do not look like typing mistakes.
#[rustfmt::skip]
pub const NOT_IN_THIS_LAB: &[&str] = &[
    // etcd's own tools, and its ecosystem.
    "cfssl-bundle", "cfssl-newkey", "cfssl-scan", "mkbundle", "multirootca",
    "auger", "augerctl", "bbolt", "benchmark", "bolt", "etcd-defrag", "etcd-dump-db",
    "etcd-dump-logs", "etcd-dump-metrics", "etcdadm", "etcdhelper", "goreman", "grpcurl",
    "prometheus", "promtool", "protoc",
    // Containers and Kubernetes.
    "calicoctl", "cilium", "containerd", "crictl", "ctr", "docker", "docker-compose", "falco",
    "helm", "k3s", "k9s", "kind", "kops", "kube-bench", "kubeadm", "kubectl", "kubectx", "kubelet",
    "kubens", "kustomize", "microk8s", "minikube", "nerdctl", "podman", "rke", "rke2", "runc",
    "talosctl", "trivy", "velero",
    // Packages.
    "add-apt-repository", "apk", "apt-cache", "apt-key", "aptitude", "brew", "dnf", "dpkg",
    "dpkg-query", "dpkg-reconfigure", "npm", "pip", "pip3", "rpm", "snap", "update-alternatives",
    "update-ca-certificates", "yum", "zypper",
    // Languages, editors and build tools.
    "bash-completion", "bc", "cargo", "dc", "ed", "emacs", "g++", "gcc", "gdb", "git", "go", "info",
    "java", "m4", "make", "man", "node", "patch", "perl", "python", "ruby", "screen",
    "tmux",
    // Networks.
    "arp", "arping", "bridge", "conntrack", "dig", "ethtool", "firewall-cmd", "ftp", "host",
    "ifconfig", "iftop", "ip6tables", "iperf", "iperf3", "ipset", "ipvsadm", "mtr", "netplan",
    "networkctl", "nft", "nmap", "nmcli", "nslookup", "ping", "ping6", "resolvectl", "route",
    "rsync", "sftp", "socat", "ssh-add", "ssh-agent", "ssh-copy-id", "ssh-keygen", "ssh-keyscan",
    "sshd", "sshpass", "tc", "tcpdump", "telnet", "tracepath", "traceroute", "ufw",
    // Disks and file systems.
    "blkid", "blockdev", "chattr", "e2fsck", "fallocate", "fdisk", "findmnt", "fio", "fsck",
    "fstrim", "fuser", "getfacl", "hdparm", "ioping", "iostat", "iotop", "losetup", "lsattr",
    "lsblk", "lvcreate", "lvextend", "mkfs", "mkfs.ext4", "mkfs.xfs", "mkswap", "mount",
    "mountpoint", "ncdu", "parted", "resize2fs", "setfacl", "smartctl", "swapoff", "swapon", "tree",
    "tune2fs", "umount",
    // The kernel, processes and monitoring.
    "at", "atop", "chroot", "chrt", "dmesg", "dstat", "htop", "ionice", "killall", "last", "lscpu",
    "lsmod", "lsns", "ltrace", "modprobe", "mpstat", "nice", "nsenter", "numactl", "perf",
    "pidstat", "pmap", "prlimit", "pstree", "renice", "sar", "setsid", "strace", "stress",
    "stress-ng", "sysctl", "taskset", "top", "unshare", "uptime", "vmstat", "w", "who",
    // System administration.
    "aa-status", "ansible", "ansible-playbook", "apparmor_parser", "auditctl", "busctl", "chage",
    "chpasswd", "chronyc", "chsh", "coredumpctl", "delgroup", "deluser", "getenforce", "gpasswd",
    "halt", "hostnamectl", "hwclock", "init", "ldconfig", "ldd", "locale", "localectl", "loginctl",
    "logrotate", "lsb_release", "mail", "newgrp", "ntpdate", "ntpq", "passwd", "poweroff",
    "restorecon", "semanage", "setenforce", "sudoedit",
    "systemd-cat", "systemd-cgls", "systemd-cgtop", "systemd-escape", "systemd-notify",
    "systemd-run", "systemd-sysusers", "systemd-tmpfiles", "timedatectl", "update-rc.d", "visudo",
    // Cloud clients, archives and cryptography.
    "aws", "az", "certbot", "file", "gcloud", "gpg", "gpgv", "gsutil", "keytool", "mc", "rclone",
    "restic", "s3cmd", "step", "terraform", "unzip", "uuidgen", "vagrant", "vault", "zip", "zstd",
];

/// Unsupported programs that every real machine has. A lookup finds them, for scripts that check.
#[rustfmt::skip]
pub const ON_EVERY_MACHINE: &[&str] = &[
    // From coreutils, util-linux and the compression tools.
    "b2sum", "base32", "basenc", "bunzip2", "bzcat", "bzip2", "chcon", "cksum", "csplit", "factor",
    "flock", "fmt", "free", "getconf", "getopt", "iconv", "link", "logname", "look", "mkfifo",
    "mknod", "numfmt", "pathchk", "pr", "ptx", "reset", "script", "sha224sum", "sha384sum", "shred",
    "shuf", "stdbuf", "stty", "sum", "tput", "tsort", "tty", "unexpand", "unlink", "unxz", "users",
    "whereis", "xz", "xzcat", "zgrep", "zless",
];
