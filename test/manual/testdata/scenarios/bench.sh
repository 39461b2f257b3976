# The commands of the measurements at small sizes: a later flag overrides an earlier one.
install_on c1
mkdir bench
cp -r /source/bench/results bench/
bin/ferrite() {
  case $2 in
  scale) ferrite "$@" ;;
  all) ferrite bench all --quick ;; # without --compare, for no quick result is kept
  growth) ferrite "$@" --rounds 1 --sizes 100,200 ;;
  commit) ferrite "$@" --rounds 1 --for 200ms --calls 100 ;;
  api)
    local watchers=(--watchers 5)
    [ "${3:-}" != --deployed ] || watchers=() # it opens no watches
    ferrite "$@" --rounds 1 --bmcs 100 --for 200ms "${watchers[@]}"
    ;;
  bad-day) ferrite "$@" --bmcs 100 --clients 100 --for 4s --sync 20ms ;;
  stop) ferrite "$@" --bmcs 100 --hurry 30 --force-after 5s --kill-after 2s --calm 2s ;;
  commands) ferrite "$@" --bmcs 100 --only one ;;
  first-hour) ferrite "$@" --rounds 1 --bmcs 100 --calm 1s ;;
  console) ferrite "$@" --rounds 1 --bmcs 100 --consoles 10 --viewers 5 --for 1s ;;
  takeover) ferrite "$@" --rounds 1 --bmcs 100 --interval 2s ;;
  sync) ferrite "$@" --rounds 1 --bmcs 30 --interval 1s --paced-interval 1s --paced-for 1s ;;
  weight) ferrite bench weight --rounds 1 --sizes 20 --drive-kb 20 --patches 10 --rest 1s --mbit 1000 ;; # --sizes would add up
  *) ferrite "$@" --rounds 1 --bmcs 30 ;;
  esac
}
# One binary takes both parts, so the script reports a missed goal after its table.
scripts/idle-cpu() { { IDLE_SECONDS=1 IDLE_NODES=2 /source/scripts/idle-cpu /usr/bin/ferrite /usr/bin/ferrite || true; } | grep '^| 3 | 2 |'; }
# The hosts have no Go, so a target runs only its line that starts the binary.
make() {
  local recipe
  recipe=$(command make --dry-run -C /source "$1" GO=true | grep '^bin/ferrite')
  eval "$recipe"
}
@run PERFORMANCE.md
@skip make bench-ironic => it installs packages, and waits minutes for the timers of Ironic
# These have only saved results, or are named beside them.
make bench
bin/ferrite bench first-hour
bin/ferrite bench growth
bin/ferrite bench commit
bin/ferrite bench api
bin/ferrite bench bad-day --kill-leader
bin/ferrite bench bad-day --beside /usr/bin/ferrite
bin/ferrite bench sync --beside /usr/bin/ferrite --against portable --out bench/results
bin/ferrite bench sync --protocol mixed
bin/ferrite bench sync --protocol redfish
bin/ferrite bench sync --protocol redfish --fleets chassis
make bench-large
scripts/idle-cpu
command make --dry-run -C /source $(sed -nE 's/^ +make ([a-z-]+).*/\1/p' /source/docs/reference/PERFORMANCE.md) GO=true >/dev/null
