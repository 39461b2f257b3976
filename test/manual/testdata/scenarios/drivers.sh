# The driver of the guide, on two of three conductors.
install_on c1
test -x /usr/share/ferrite/drivers/fence
export FERRITE_CONFIG=
unset -f ferrite # the page starts its servers in the background
sed -n '/^#!.*python3/,/flush=True/p' /source/docs/guides/DRIVERS.md | install -D /dev/stdin drivers/pdu
@run DRIVERS.md ferrite sim
for n in 1 2 3; do eventually curl http://127.0.0.$n:6385/readyz; done
@run DRIVERS.md node enroll
eventually says '"power": ?"on"' curl http://127.0.0.1:6231/bmcs/0
kill -9 "$(cat "$(field m0 conductor).pid")"
eventually ferrite node power off m0 --yes --wait
