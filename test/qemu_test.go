// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/deploy/boot"
	"ferrite/internal/testkit/testwait"
	"ferrite/test/internal/rig"
)

// The conductor as the guest sees it.
const (
	guestHost = "10.0.2.100"
	guestBoot = "http://" + guestHost + ":6386"
	guestAPI  = "http://" + guestHost + ":6385"
)

func guestFolder(t *testing.T) string {
	if os.Getenv("QEMU_GUEST") == "" {
		t.Skip("takes minutes: make qemu")
	}
	return os.Getenv("QEMU_GUEST")
}

// awaitingGuest is a conductor whose node waits for its agent. The BMC is simulated, and qemu plays the machine.
func awaitingGuest(t *testing.T, bootInterface, mode string, args ...string) *bootSite {
	b := guestSite(t, bootInterface, mode, args...)
	b.awaitAgent()
	return b
}

func guestSite(t *testing.T, bootInterface, mode string, args ...string) *bootSite {
	commands := httptest.NewTLSServer(http.NotFoundHandler()) // the guest takes none
	t.Cleanup(commands.Close)
	b := newBootSite(t, guestFolder(t), bootInterface, append(args,
		"--agent-api-url", guestAPI, "--kernel-append-params", "console=ttyAMA0 console=ttyS0 quiet panic=-1 no_timer_check test-callback="+commands.URL)...)
	b.set("/driver_info/external_http_url", "http://"+b.boot)
	b.set("/properties/capabilities", "boot_mode:"+mode)
	link := map[string]any{"id": "link-on-the-cd", "type": "phy", "ethernet_mac_address": b.fleet.MAC(0)}
	b.set("/network_data", map[string]any{"links": []any{link}, "networks": []any{}, "services": []any{}})
	return b
}

func (b *bootSite) awaitAgent() {
	b.move("provide", "clean wait", nil)
	b.await("m", map[string]any{"power_state": "power on", "reservation": nil})
}

func (b *bootSite) startGuest(firmware string, args ...string) *process {
	if firmware == "arm64" {
		return b.startARM64(args...)
	}
	args = append([]string{"-m", "768"}, args...) // a later size wins
	args = append(args, "-accel", "tcg", "-machine", "q35", "-nographic", "-no-reboot", "-nodefaults", "-serial", "stdio", "-device", "virtio-rng-pci")
	if firmware == "uefi" {
		args = append(args, "-drive", "if=pflash,format=raw,readonly=on,file=/usr/share/OVMF/OVMF_CODE_4M.fd",
			"-drive", "if=pflash,format=raw,snapshot=on,file=/usr/share/OVMF/OVMF_VARS_4M.fd")
	}
	return runAs(b.t, "qemu-system-x86_64", nil, args...)
}

// bootGuest runs the machine until it switches itself off. Its heartbeat names its firmware and what it booted from.
func (b *bootSite) bootGuest(firmware, from string, args ...string) {
	select {
	case <-b.startGuest(firmware, args...).done:
	case <-time.After(5 * time.Minute):
	}
	info, _ := b.node("m")["driver_internal_info"].(map[string]any)
	require.Equal(b.t, firmware+"-"+from, info["agent_version"])
}

// requireNextDevice boots a machine that needs no ramdisk from the network, and waits for its firmware's next move after our script.
func (b *bootSite) requireNextDevice(firmware string, args ...string) {
	next := regexp.MustCompile(`(?s)mac/[0-9a-f-]+\S* ok.*?(BdsDxe: \w+|No bootable device)`)
	guest := b.startGuest(firmware, args...)
	testwait.Within(b.t, 5*time.Minute, "the next step of the firmware", func() bool { return next.MatchString(guest.out.String()) })
	require.NotEqual(b.t, "BdsDxe: loading", next.FindStringSubmatch(guest.out.String())[1], "UEFI took the boot for a success, and opens its menu")
}

// userNetwork lets the guest reach the conductor's two ports and nothing else.
func (b *bootSite) userNetwork(id string) string {
	return fmt.Sprintf("user,id=%s,restrict=on,bootfile=%s/boot/ipxe,guestfwd=tcp:%[3]s:6386-cmd:socat - TCP4:%[4]s,guestfwd=tcp:%[3]s:6385-cmd:socat - TCP4:%[5]s",
		id, guestBoot, guestHost, b.boot, strings.TrimPrefix(b.api, "http://"))
}

func (b *bootSite) card() string { return "virtio-net-pci,netdev=n,mac=" + b.fleet.MAC(0) }

func TestQemuBootsByIPXE(t *testing.T) {
	b := awaitingGuest(t, "ipxe", "bios")
	b.bootGuest("bios", b.fleet.MAC(0),
		"-netdev", b.userNetwork("unknown"), "-device", "virtio-net-pci,netdev=unknown,mac=52:54:00:ff:ff:ff",
		"-netdev", b.userNetwork("n"), "-device", b.card()+",bootindex=1")
}

func TestQemuGoesOnWithoutARamdisk(t *testing.T) {
	b := newBootSite(t, guestFolder(t), "ipxe")
	b.requireNextDevice("bios", "-netdev", b.userNetwork("n"), "-device", b.card()+",bootindex=1")
}

func TestQemuBootsFromOurISO(t *testing.T) {
	t.Run("UEFI", func(t *testing.T) { bootFromISO(t, "uefi", "uefi") })
	t.Run("BIOS", func(t *testing.T) { bootFromISO(t, "bios", "bios") })
	t.Run("UEFI with the CD of a BIOS node", func(t *testing.T) { bootFromISO(t, "bios", "uefi") })
}

func bootFromISO(t *testing.T, nodeMode, firmware string) {
	b, iso := awaitingGuest(t, "redfish-virtual-media", nodeMode), t.TempDir()+"/cd.iso"
	require.NoError(t, os.WriteFile(iso, []byte(b.request(200, "GET", b.cd(), nil)), 0o600))
	b.bootGuest(firmware, "link-on-the-cd", "-drive", "if=none,id=cd,media=cdrom,file="+iso, "-device", "ide-cd,drive=cd,bootindex=1",
		"-drive", "if=none,id=again,format=raw,readonly=on,file="+iso, "-device", "virtio-blk-pci,drive=again", // for Linux, which has no CD driver here
		"-netdev", b.userNetwork("n"), "-device", b.card()+",romfile=")
}

// The firmware's own PXE client gets iPXE from our TFTP server. All broadcasts stay in network namespaces of the test.
func TestQemuBootsByDHCP(t *testing.T) {
	guestFolder(t)
	tun, err := os.OpenFile("/dev/net/tun", os.O_RDWR, 0)
	if err != nil {
		t.Skip(err)
	}
	tun.Close()
	if inOwnNet(t) {
		return
	}
	if !rig.Isolated() {
		t.Skip("needs network namespaces")
	}
	out, err := exec.Command("sh", "-ec", `ip link set lo up; mount -t tmpfs none /run; ip netns add site
		ip link add lan up type bridge; ip address add `+guestHost+`/24 dev lan
		ip tuntap add guest mode tap; ip link set guest up master lan
		ip link add site type veth peer name eth0 netns site; ip link set site up master lan
		ip -n site address add 10.0.2.1/24 dev eth0; ip -n site link set eth0 up`).CombinedOutput()
	require.NoError(t, err, "%s", out)
	lines, err := exec.Command(binary, "boot", "dnsmasq", "--boot-url", guestBoot, "--tftp", guestHost).Output()
	require.NoError(t, err)
	for name, c := range map[string]struct{ dnsmasq, proxy string }{
		"site": {dnsmasq: string(lines)}, "no ramdisk": {dnsmasq: string(lines)}, "proxy": {proxy: "lan"},
		"ARM64": {dnsmasq: string(lines)},
	} {
		t.Run(name, func(t *testing.T) {
			conf := t.TempDir() + "/dnsmasq.conf"
			require.NoError(t, os.WriteFile(conf, []byte("port=0\nno-ping\nleasefile-ro\ndhcp-range=10.0.2.20,10.0.2.30\n"+c.dnsmasq), 0o600))
			runAs(t, "ip", nil, "netns", "exec", "site", "dnsmasq", "--no-daemon", "--conf-file="+conf)
			args := []string{"--boot-listen", "0.0.0.0:6386", "--tftp-listen", "0.0.0.0:69", "--proxy-dhcp-interfaces=" + c.proxy}
			card := func(b *bootSite) []string {
				return []string{"-netdev", "tap,id=n,ifname=guest,script=no,downscript=no", "-device", b.card() + ",romfile=,bootindex=1"}
			}
			if name == "no ramdisk" {
				b := newBootSite(t, guestFolder(t), "ipxe", args...)
				b.requireNextDevice("uefi", card(b)...)
				return
			}
			firmware := "uefi"
			if name == "ARM64" { // the node has no cpu_arch
				firmware = "arm64"
			}
			b := awaitingGuest(t, "ipxe", "uefi", append(args, arm64Settings(t)...)...)
			runAs(t, "socat", nil, "TCP4-LISTEN:6385,fork,reuseaddr", "TCP4:"+strings.TrimPrefix(b.api, "http://"))
			b.bootGuest(firmware, b.fleet.MAC(0), card(b)...)
			require.Contains(t, b.p.out.String(), "fetched iPXE by TFTP")
		})
	}
}

func TestQemuWaitsAtAWithheldCD(t *testing.T) { // H4
	folder, parts, template, iso := guestFolder(t), t.TempDir(), t.TempDir()+"/template", t.TempDir()+"/cd.iso"
	out, err := exec.Command("cp", folder+"/kernel", folder+"/ramdisk", "/usr/lib/grub/x86_64-efi/monolithic/gcdx64.efi",
		"/usr/lib/ISOLINUX/isolinux.bin", "/usr/lib/syslinux/modules/bios/ldlinux.c32", parts).CombinedOutput() // Build moves its files
	require.NoError(t, err, "%s", out)
	require.NoError(t, boot.Template{
		Kernel: parts + "/kernel", Ramdisk: parts + "/ramdisk", Bootloader: parts + "/gcdx64.efi",
		ISOLINUX: parts + "/isolinux.bin", LDLinux: parts + "/ldlinux.c32",
	}.Build(template, t.TempDir()))
	built, err := os.ReadFile(template)
	require.NoError(t, err)
	cd, err := boot.OpenISO(bytes.NewReader(built), int64(len(built)), boot.Params{Withheld: true}, nil)
	require.NoError(t, err)
	content, err := io.ReadAll(cd)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(iso, content, 0o600))

	cursorMoves := regexp.MustCompile(`\x1b\[[0-9;]*[a-zA-Z]`)
	for _, firmware := range []string{"uefi", "bios"} {
		t.Run(firmware, func(t *testing.T) {
			b := &bootSite{site: &site{t: t}}
			guest := b.startGuest(firmware, "-drive", "if=none,id=cd,media=cdrom,file="+iso, "-device", "ide-cd,drive=cd,bootindex=1")
			screen := func() string {
				return strings.Join(strings.Fields(cursorMoves.ReplaceAllString(guest.out.String(), "")), " ")
			}
			testwait.Within(t, 5*time.Minute, "the boot loader's message", func() bool { return strings.Contains(screen(), "Ferrite has stopped") })
			select {
			case <-guest.done:
				t.Fatal("the machine has restarted")
			case <-time.After(10 * time.Second):
			}
			require.Regexp(t, `in this network\.( boot:)?$`, screen(), "the firmware has gone on")
		})
	}
}
