# Stand-ins for the commands of the manual that would change this host or rebuild the program. All others are real.
set -Eeuo pipefail
trap 'echo "failed: $BASH_COMMAND"; tail -n 20 ./*.log' ERR

sudo() { "$@"; }
apt() { [ "$1" = install ]; }
htpasswd() { echo secret | command htpasswd -i "$@"; }

# A cluster on an overloaded test host can lose its leader at any time, and refuses requests until it has a new one.
despite_elections() { for _ in 1 2 3 4; do "$@" && return; sleep 3; done; "$@"; }

# "go mod tidy" would use the network. This takes the requirements from the clone instead, and resolves the imports.
go() {
  if [ "$2" != tidy ]; then command go "$@"; return; fi
  sed -n '/^require (/,/^)/p' "$SOURCE/go.mod" >>go.mod
  cp "$SOURCE/go.sum" .
  GOPROXY=off command go list -deps . >/dev/null
}

make() {
  command make --dry-run -C "$SOURCE" "$@" >/dev/null
  [ "$1" = run ] || return 0
  ferrite demo $DEMO_FLAGS >demo.log 2>&1 &
  until grep -qs '^Ctrl-C' demo.log; do kill -0 $!; sleep 0.1; done
  IMAGE=$(awk '$1 == "images" {print $2}' demo.log)
}

# unit NAME becomes the command of a packaged service, with that service's environment, below $ROOT.
unit() {
  local file=$SOURCE/packaging/$1.service
  value() { sed -n "s|/etc/ferrite|$ROOT&|; s|/usr/bin/||; s|^$1=-\?||p" "$file"; }
  unset "${!FERRITE_@}"
  set -a
  FERRITE_CONFIG=$ROOT/etc/ferrite/ferrite.yaml STATE_DIRECTORY=$ROOT/var/lib/$(value StateDirectory)
  mkdir -p "$STATE_DIRECTORY"
  eval "$(value Environment)"
  for env in $(value EnvironmentFile); do . "$env"; done
  eval "exec $(value ExecStart)"
}

systemctl() {
  case "$*" in
  "enable --now ferrite")
    sed -i "s|$ROOT/ferrite-cluster/c1|$ROOT/etc/ferrite|" "$ROOT/etc/ferrite/ferrite.yaml" # as for a host that is not on loopback
    unit ferrite >>service.log 2>&1 &
    service=$! ;;
  "restart ferrite") kill $service; wait $service; systemctl enable --now ferrite ;;
  "enable --now "*.timer) [ -f "$SOURCE/packaging/$3" ] ;;
  "start "*) (unit "$2") ;;
  *) return 1 ;;
  esac
}
