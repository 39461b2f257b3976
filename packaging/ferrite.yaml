# Settings of "ferrite serve"; "ferrite config show --effective" lists all, "ferrite config check --config FILE" checks this.
# "systemctl reload ferrite" applies most changes; docs/guides/MONITORING.md and docs/reference/config.md list those that need a restart.

# The API listens on loopback only. Set up users and TLS to open it:
#api_listen: 0.0.0.0:6385
#auth_strategy: http_basic
#htpasswd_file: /etc/ferrite/htpasswd   # htpasswd -B -c /etc/ferrite/htpasswd admin; chgrp ferrite, mode 0640
#api_tls_cert: /etc/ferrite/tls.crt
#api_tls_key: /etc/ferrite/tls.key

#notification_level: info
#nats_url: nats://nats.example:4222     # default: the built-in server on 127.0.0.1:4222
log_format: json
