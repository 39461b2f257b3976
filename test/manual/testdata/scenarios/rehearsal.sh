# The rehearsal exactly as it is printed. It starts its servers in the background itself.
install_on c1
unset -f ferrite
cd /shared
@run FIRST-RACK.md ferrite sim
@run FIRST-RACK.md certificate renewed
@run FIRST-RACK.md kill -9
