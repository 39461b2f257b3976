# A real Ironic at $OS_ENDPOINT, for the scenarios that move from one.
ironic() { curl -H 'X-OpenStack-Ironic-API-Version: latest' "$OS_ENDPOINT/v1/$1" "${@:2}"; }

start_ironic() {
  setsid python3 -c 'from ironic.cmd.singleprocess import main; main()' --config-file ironic.conf >/shared/ironic.log 2>&1 &
  ironic_pid=$!
  eventually says ipmi ironic drivers
}

stop_ironic() {
  kill -9 -- -$ironic_pid
  wait $ironic_pid || true
}

# new_ironic URL starts one on an empty database.
new_ironic() {
  { cat /source/test/manual/testdata/ironic.conf; echo "connection = $1"; } >ironic.conf
  python3 -c 'from ironic.cmd.dbsync import main; main()' --config-file ironic.conf create_schema
  start_ironic
}
