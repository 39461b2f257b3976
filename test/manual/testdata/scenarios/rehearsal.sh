# The rehearsal exactly as it is printed. It starts its servers in the background itself.
install_on c1
unset -f ferrite
cd /shared
@run FIRST-RACK.md ferrite sim
@run FIRST-RACK.md certificate renewed
ferrite cluster members >members 2>&1
fails grep 'renew it' members c3.log
@run FIRST-RACK.md kill -9
