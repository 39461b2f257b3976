# The daily repairs, in the demo. One of its spare machines stands for the new board.
install_on c1
terminal demo Ready ferrite demo --bmcs 140
image=$(ferrite image list -o json | jq -r '.[0].url')
mkdir -p .ssh
echo 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8g ann' >.ssh/id_ed25519.pub
ferrite node set r07n01 ip=10.0.0.11/24 gateway=10.0.0.254

@run REPAIRS.md maintenance on
says 'power off' field r07n01 power_state
fails ferrite node provision undeploy r07n01
@run REPAIRS.md node accept
@edit 10.1.7.41 => 127.1.0.141
@edit SERIAL => AC000141
@run IPMI.md node accept
@run REPAIRS.md boot-device
@run REPAIRS.md port set
says '00:8d.*10.0.0.254' field r07n01 network_data
@run REPAIRS.md maintenance off
says 'on, active' ferrite node list r07n01 --fold

@run REPAIRS.md provision inspect
says available field r07n05 provision_state

@run REPAIRS.md ferrite node deploy
@edit debian-13 => tiny
says active field r07n02 provision_state
@run REPAIRS.md image_source
@edit http://images.example/debian.raw => $image
@edit SUM => $(curl "$image" | sha256sum | cut -d' ' -f1)
@run REPAIRS.md provision rebuild
says active field r07n03 provision_state

ferrite node deploy 'r06n[01-02]' --image tiny --wait
@run REPAIRS.md retired=true
@run REPAIRS.md state=active
eventually says '^20$' eval "ferrite node list --select 'r06n* state=manageable' -o json | jq length"
@run REPAIRS.md node delete
fails ferrite node show r06n01
