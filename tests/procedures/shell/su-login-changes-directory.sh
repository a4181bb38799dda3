# args: --scene one-machine
# source: documentation su(1)
# su - starts in the user's home directory (util-linux su).
useradd -m -s /bin/bash ops
su - ops -c pwd
