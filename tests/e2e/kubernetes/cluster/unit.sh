# SPDX-License-Identifier: GPL-3.0-or-later
# unit NAME PROGRAM ARGUMENT...: runs a program as a systemd service, also after a reboot.
unit() {
  local name=$1 program
  program=$(command -v "$2")
  shift 2
  cat >"/etc/systemd/system/$name.service" <<END
[Service]
ExecStartPre=${before:-/bin/true}
ExecStart=$program $*
Restart=always
RestartSec=3
[Install]
WantedBy=multi-user.target
END
  systemctl enable --quiet --now "$name"
}
