// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rig

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"slices"
	"testing"

	"ferrite/internal/testkit/testwait"
)

// LAN is a small network: each conductor in a namespace of its own, on one bridge with the test, which has the BMCs. All
// addresses are of the loopback's block, so that what is allowed only there is allowed here. It is gone with the process.
type LAN struct {
	t       *testing.T
	Hosts   []string // the conductors' addresses
	holders []int    // processes that hold the namespaces
}

// Addresses of a LAN.
const (
	Here     = "127.77.0.254" // the test's side of the bridge
	bmcs     = "127.1.0.0/16"
	switched = "127.78.0.0/24" // conductors that run beside the test, behind a simulated switch
)

// NewLAN builds the network for the conductors; nil where this process has no network of its own.
func NewLAN(t *testing.T, conductors int) *LAN {
	t.Helper()
	if !Isolated() {
		return nil
	}
	l := &LAN{t: t}
	l.sh(`echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet
ip link set lo up
ip link add br0 type bridge && ip addr add ` + Here + `/24 dev br0 scope global && ip link set br0 up
ip route add local ` + switched + ` dev lo
ip route add local 127.0.0.0/16 dev lo && ip route add local ` + bmcs + ` dev lo && ip route del local 127.0.0.0/8 table local`)
	for i := range conductors {
		// The holder of the namespace outlives Ctrl-C, and ends with this process, which has the other end of its input.
		c := exec.Command("unshare", "-n", "sh", "-c", `trap "" INT; read -r line`)
		if _, err := c.StdinPipe(); err != nil {
			t.Fatal(err)
		}
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Process.Kill(); _ = c.Wait() })
		here, err := os.Readlink("/proc/self/ns/net")
		if err != nil {
			t.Fatal(err)
		}
		testwait.Until(t, "a network namespace", func() bool {
			there, err := os.Readlink(fmt.Sprintf("/proc/%d/ns/net", c.Process.Pid))
			return err == nil && there != here
		})
		host := fmt.Sprintf("127.77.0.%d", i+1)
		l.Hosts, l.holders = append(l.Hosts, host), append(l.holders, c.Process.Pid)
		l.sh(fmt.Sprintf("ip link add v%d type veth peer name e%d && ip link set v%d master br0 up && ip link set e%d netns %d", i, i, i, i, c.Process.Pid))
		l.in(i, fmt.Sprintf(`echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet
ip link set lo up && ip addr add 127.0.0.1/32 dev lo && ip addr del 127.0.0.1/8 dev lo
ip addr add %s/24 dev e%d scope global && ip link set e%d up && ip route add %s via %s src %s`, host, i, i, bmcs, Here, host))
	}
	return l
}

func (l *LAN) sh(script string) {
	l.t.Helper()
	if out, err := exec.Command("sh", "-ec", script).CombinedOutput(); err != nil {
		l.t.Fatalf("%s: %v %s", script, err, out)
	}
}

// Inside is the command that runs something in a conductor's namespace.
func (l *LAN) Inside(i int) []string {
	return []string{"nsenter", "-n", "-t", fmt.Sprint(l.holders[i])}
}

func (l *LAN) in(i int, script string) {
	l.t.Helper()
	args := append(l.Inside(i)[1:], "sh", "-ec", script)
	if out, err := exec.Command("nsenter", args...).CombinedOutput(); err != nil {
		l.t.Fatalf("%s: %v %s", script, err, out)
	}
}

// Senders names the conductor that has an address, as c1, c2 and so on.
func (l *LAN) Senders(source string) []string {
	host, _, _ := net.SplitHostPort(source)
	return []string{fmt.Sprintf("c%d", slices.Index(l.Hosts, host)+1)}
}

// Unplug cuts a conductor off from everything, BMCs included.
func (l *LAN) Unplug(i int, cut bool) {
	l.sh(fmt.Sprintf("ip link set v%d %s", i, map[bool]string{true: "down", false: "up"}[cut]))
}

// Cut lets nothing through from one conductor to another, or lets it through again.
func (l *LAN) Cut(from, to int, yes bool) {
	verb := map[bool]string{true: "add", false: "del"}[yes]
	l.in(from, fmt.Sprintf("ip route %s blackhole %s/32", verb, l.Hosts[to]))
}

// ClosePorts makes a conductor's firewall drop all packets to these ports, in both directions, until open is called.
func (l *LAN) ClosePorts(i int, ports ...string) (open func()) {
	l.in(i, "nft add table inet closed")
	for _, hook := range []string{"input", "output"} {
		l.in(i, fmt.Sprintf("nft 'add chain inet closed %[1]s { type filter hook %[1]s priority 0; }'", hook))
		for _, port := range ports {
			l.in(i, fmt.Sprintf("nft 'add rule inet closed %s meta l4proto { tcp, udp } th dport %s drop'", hook, port))
		}
	}
	return func() { l.in(i, "nft delete table inet closed") }
}

// DropBMCs makes a conductor's firewall drop all packets from the BMCs, until repair is called.
func (l *LAN) DropBMCs(i int) (repair func()) { return l.dropFromBMCs(i, "") }

// LoseFromBMCs is DropBMCs for a random part of the packets.
func (l *LAN) LoseFromBMCs(i, percent int) (repair func()) {
	return l.dropFromBMCs(i, fmt.Sprint(" numgen random mod 100 lt ", percent))
}

func (l *LAN) dropFromBMCs(i int, condition string) (repair func()) {
	l.in(i, `nft add table inet bmcs
nft 'add chain inet bmcs input { type filter hook input priority 0; }'
nft add rule inet bmcs input ip saddr `+bmcs+condition+` drop`)
	return func() { l.in(i, "nft delete table inet bmcs") }
}
