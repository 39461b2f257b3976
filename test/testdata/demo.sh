# What the demo offers besides its tour. Other pages and the demo's own suggestions rely on it.
bin/ferrite node events r01n01
bin/ferrite node provision manage r01n19 --wait
bin/ferrite node inspect r01n19 --wait
bin/ferrite node provision provide r01n19 --wait

bin/ferrite baseline show g800
bin/ferrite baseline diff
bin/ferrite baseline apply g800 r05n19

bin/ferrite image list
echo 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8g example' > bin/example.pub
bin/ferrite node deploy r07n09 --image tiny --ssh-key bin/example.pub --ip 192.0.2.9/24 --gateway 192.0.2.1 --wait

echo password > bin/pw
bin/ferrite bmc check 127.1.0.203 --driver ipmi --bmc-port 6230 --bmc-user admin --bmc-password-file bin/pw
cat > bin/rack11.csv <<END
name,bmc,mac
r11n01,127.1.0.203,52:54:7f:01:00:cb
r11n02,127.1.0.204,52:54:7f:01:00:cc
r11n03,127.1.0.205,52:54:7f:01:00:cd
END
bin/ferrite node enroll --file bin/rack11.csv --set inspect_interface=agent --bmc-port 6230 --bmc-user admin --bmc-password-file bin/pw --wait
bin/ferrite node inspect 'r11n[01-03]' --wait
bin/ferrite node provision provide 'r11n[01-03]' --wait
bin/ferrite node deploy 'r11n[01-03]' --image tiny --wait
