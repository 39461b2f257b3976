# The image is built from the archive and keeps a node in its volume.
@run INSTALL.md make release
@skip make release => make manual has run it
(cd /source/dist; sha256sum -c SHA256SUMS)
tar xf /source/dist/ferrite_*.tar.gz
cd ferrite
install bin/ferrite /usr/bin/
@run INSTALL.md ferrite version
@skip sudo apt => first-rack.sh installs the package
cp packaging/ferrite.yaml .

# The hosts have no cgroups and reach no registry. The base image is replaced by one with the same user and folders.
printf '[containers]\ncgroups="disabled"\n[engine]\ncgroup_manager="cgroupfs"\nevents_logger="none"\nlock_type="file"\n' >/etc/containers/containers.conf
printf '[storage]\ndriver="vfs"\ngraphroot="/srv/containers"\nrunroot="/run/containers"\n' >/etc/containers/storage.conf
mount -t sysfs -o ro sysfs /sys
mount -t tmpfs empty /sys/fs/cgroup
install -d -m 700 -o 65532 -g 65532 /tmp/base/home/nonroot
install -d -m 1777 /tmp/base/tmp
tar c -C /tmp/base . | podman import --change USER=65532 - gcr.io/distroless/static-debian12:nonroot

# The limits stay within those of this machine.
run() {
@run INSTALL.md podman
@edit 65536 => $(ulimit -Hn)
@edit podman run => terminal container ready podman run --ulimit nproc=1024:1024
}
run
ferrite node enroll n1 --driver fake-hardware --wait
run
says manageable field n1 provision_state
