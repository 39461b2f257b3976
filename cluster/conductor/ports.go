// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"syscall"

	"ferrite/internal/host/doctor"
)

// doorway is an address that a conductor listens at.
type doorway struct{ setting, network, address string }

func (c Config) doorways() []doorway {
	out := []doorway{{"pprof_listen", "tcp", c.PprofListen}}
	for _, d := range c.Descriptors() {
		out = append(out, doorway{d.Hints.Setting, d.Hints.Network, d.Hints.Address})
	}
	out = append(out, doorway{"boot_listen", "tcp", c.Boot.Listen}, doorway{"boot_tls_listen", "tcp", c.Boot.TLS.Listen}, doorway{"tftp_listen", "udp", c.Boot.TFTP})
	if c.APIListener == nil {
		out = append(out, doorway{"api_listen", "tcp", c.APIListen})
	}
	if c.NATSURL == "" {
		out = append(out, doorway{"nats_listen", "tcp", c.NATSListen})
	}
	if x := c.Cluster; x != nil {
		out = append(out, doorway{"gossip_listen", "tcp", x.Gossip}, doorway{"gossip_listen", "udp", x.Gossip}, doorway{"raft_listen", "tcp", x.Raft})
		if x.Transport == nil {
			out = append(out, doorway{"remote_listen", "tcp", x.Remote})
		}
		if c.NATSURL == "" && c.NATSListen != "" {
			out = append(out, doorway{"nats_routes_listen", "tcp", x.NATS})
		}
	}
	return out
}

// vacant refuses a start for which a port is not free, before any other conductor learns of this one: a conductor that began a log
// with others and then ended would leave them waiting. The error names every busy port and its holder.
func (c Config) vacant() error {
	if c.ListenTCP != nil { // the addresses are not the host's
		return nil
	}
	var all []error
	ours := map[string]string{} // settings by network and address
	for _, d := range c.doorways() {
		if d.address == "" {
			continue
		}
		held, err := d.open()
		if err == nil {
			defer func() { _ = held.Close() }() // held until the end: two settings may name the same address
			ours[d.network+d.address] = d.setting
			continue
		}
		switch who := doctor.HolderOf(d.network, d.address); {
		case !errors.Is(err, syscall.EADDRINUSE):
			err = fmt.Errorf("%s %s: %w: wanted an address of this machine, and a port that this user may bind", d.setting, d.address, err)
		case who.PID == os.Getpid():
			err = fmt.Errorf("%s %s: %w: it is that of %s, too; choose another one", d.setting, d.address, err, cmp.Or(ours[d.network+d.address], "another part of this process"))
		default:
			err = fmt.Errorf("%s %s: %w: it is %s; stop that, or choose another address", d.setting, d.address, err, who)
		}
		all = append(all, err)
	}
	return errors.Join(all...)
}

// listen opens a TCP port.
func (c Config) listen(address string) (net.Listener, error) {
	if c.ListenTCP != nil {
		return c.ListenTCP("tcp", address)
	}
	return net.Listen("tcp", address)
}

func (d doorway) open() (io.Closer, error) {
	if d.network == "udp" {
		return (&net.ListenConfig{}).ListenPacket(context.Background(), d.network, d.address)
	}
	return (&net.ListenConfig{}).Listen(context.Background(), d.network, d.address)
}
