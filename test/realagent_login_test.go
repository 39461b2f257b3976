// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/testwait"
)

// firstRack is the host after step 1 of FIRST-RACK.md, inside the current folder.
const firstRack = `
ip link set lo up; ip tuntap add guest mode tap; ip link set guest up; ip address add 10.0.0.1/24 dev guest
ferrite cluster init --hosts 10.0.0.1 --max-teardowns-per-hour 10
mkdir -p etc/dnsmasq.d .ssh
cp -r ferrite-cluster/c1 etc/ferrite
sed -i -e "s, /etc/, $PWD/etc/," -e "s, /var/lib/ferrite, $PWD/data," etc/ferrite/ferrite.yaml
echo 'kernel_append_params: console=ttyS0 quiet no_timer_check' >>etc/ferrite/ferrite.yaml
ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519
`

// pageStep matches the CSV file, or a block of commands and the service that it restarts.
var pageStep = regexp.MustCompile("(?s)```(sh|csv)\n(.*?)(?:systemctl restart (\\w+)\n(.*?))?```")

// TestRealAgentFromACSVFileToAnSSHLogin runs steps 2 and 5 to 9 of docs/guides/FIRST-RACK.md. The installed system has no DHCP client, so its address,
// name and key can only come from the config drive, through the real cloud-init.
func TestRealAgentFromACSVFileToAnSSHLogin(t *testing.T) {
	t.Parallel()
	if inAgentNet(t) {
		return
	}
	const files = "http://127.0.0.1:8080" // only the conductor reaches them
	dir := t.TempDir()
	shell := func(script string) string {
		sh := exec.Command("bash", "-eo", "pipefail", "-c", `ferrite() { "$0" "$@"; }; [ ! -d ferrite-cluster ] || . ferrite-cluster/admin.env`+"\n"+script, binary)
		sh.Dir = dir
		out, err := sh.CombinedOutput()
		t.Logf("%s\n%s", script, out)
		require.NoError(t, err)
		return string(out)
	}
	shell(firstRack)
	(&realSite{ensemble: &ensemble{t: t}}).serve(files, http.FileServer(http.Dir(os.Getenv("AGENT_RAMDISK"))))
	fleet := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 1 })
	machine := newEmulated(t, fleet, true)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "pw"), []byte(fleet.Config().Password), 0o600))

	// The conductor starts only once here, in step 5, so the enrollment comes after that.
	sections := strings.Split(manualPage(t, "docs/guides/FIRST-RACK.md"), "\n## ")
	require.Len(t, sections, 10)
	text := sections[5] + sections[2] + strings.Join(sections[6:], "")
	page := strings.NewReplacer(
		"sudo apt", "# apt", "sudo ", "", "/etc/", dir+"/etc/", "~/", dir+"/", "$ipa.kernel", files+"/kernel", "$ipa.initramfs", files+"/ramdisk",
		"10.1.7.1", fleet.Addr(0).Addr().String(), "--bmc-user", fmt.Sprint("--bmc-port ", fleet.Addr(0).Port(), " --bmc-user"),
		"52:54:00:07:00:01", machine.mac, "S4EV123", "disk1",
	).Replace(regexp.MustCompile(`https://\S+\.qcow2`).ReplaceAllString(text, files+"/server.qcow2"))
	services := map[string][]string{
		"ferrite": {binary, "serve", "--config", dir + "/etc/ferrite/ferrite.yaml"},
		"dnsmasq": {"dnsmasq", "--no-daemon", "--leasefile-ro", "--conf-file=/dev/null", "--conf-dir=" + dir + "/etc/dnsmasq.d"},
	}
	steps, printed := pageStep.FindAllStringSubmatch(page, -1), ""
	for _, step := range steps[:len(steps)-1] {
		if step[1] == "csv" {
			require.NoError(t, os.WriteFile(filepath.Join(dir, "rack.csv"), []byte(step[2]), 0o600))
			continue
		}
		printed = shell(step[2])
		if service := services[step[3]]; service != nil {
			runAs(t, service[0], nil, service[1:]...)
			shell(step[4])
		}
	}
	login := strings.TrimSpace(steps[len(steps)-1][2])
	require.Contains(t, printed, login)

	testwait.Poll(realPatience, func() bool { return strings.Contains(machine.console(), "the server has started") })
	seen := shell(login + ` -F none -o ConnectionAttempts=120 -i .ssh/id_ed25519 -o BatchMode=yes -o IdentityAgent=none -o UserKnownHostsFile=.ssh/known_hosts -o StrictHostKeyChecking=accept-new \
		'echo "$(id -un)@$(uname -n) on $(cat /sys/dev/block/$(mountpoint -d /)/../device/serial)"; ip route; cat /etc/network/interfaces.d/*'`)
	require.Contains(t, seen, "debian@r07n01 on disk1")
	require.Contains(t, seen, "default via 10.0.0.254")
	require.Contains(t, seen, "dns-nameservers 10.0.0.254")
}
