// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"ferrite/node"
)

// Settings are the operator's choices.
type Settings struct {
	LogMax     string        `setting:"console_log_max"`
	MaxViewers int           `setting:"console_viewers"`
	TCP        bool          `setting:"console_tcp"`
	TCPFrom    []string      `setting:"console_tcp_from"`
	TCPAddress string        `setting:"console.socat_address"`
	TCPPorts   []string      `setting:"console.port_range"`
	TCPIdle    time.Duration `setting:"console.terminal_timeout"`
}

// Peers are the conductors of the cluster.
type Peers interface {
	// Owner names the conductor that should own a node; "" = none.
	Owner(n *node.Node) string
	// Successor names the conductor that would own a node without this one; "" = none.
	Successor(n *node.Node) string
	// Digest changes whenever a conductor comes, goes or restarts.
	Digest() uint64
	// Call sends a request to Serve of another conductor, at most once.
	Call(ctx context.Context, conductor string, body []byte) ([]byte, error)
}

// Config is what a Service needs.
type Config struct {
	Settings
	Name     string // of this conductor
	Dir      string // of the recordings
	Peers    Peers
	Node     func(uuid string) (*node.Node, bool) // reads the replica
	Wake     func(uuid string)                    // makes the node's actor call Due
	DiskFull func() bool                          // recording pauses while it is true
	Shortage func() int64                         // bytes that old recordings should free; nil = none
	Logger   *slog.Logger
}

// parsedSettings holds the settings that are given as text.
type parsedSettings struct {
	logMax  int64
	address netip.Addr
	from    []netip.Prefix
	ports   []uint16
}

// Validate names the first invalid setting.
func (s Settings) Validate() error {
	_, err := s.parse()
	return err
}

func (s Settings) parse() (p parsedSettings, err error) {
	if s.LogMax != "" {
		size, err := humanize.ParseBytes(s.LogMax)
		if err != nil || size > 1<<60 || size != 0 && size < humanize.MByte {
			return p, fmt.Errorf("console_log_max is %q: wanted a size of at least 1MB, like 20GB, or 0 to record nothing", s.LogMax)
		}
		p.logMax = int64(size)
	}
	if !s.TCP { // an ironic.conf may hold values that only matter with it
		return p, nil
	}
	if s.TCPAddress != "" {
		if p.address, err = netip.ParseAddr(s.TCPAddress); err != nil {
			return p, fmt.Errorf("console.socat_address is %q: wanted an IP address of this host", s.TCPAddress)
		}
	}
	for _, text := range s.TCPFrom {
		prefix, err := netip.ParsePrefix(text)
		if addr, bad := netip.ParseAddr(text); bad == nil {
			prefix, err = addr.Prefix(addr.BitLen())
		}
		if err != nil {
			return p, fmt.Errorf("console_tcp_from has %q: wanted addresses or networks, like 10.0.0.0/24", text)
		}
		p.from = append(p.from, prefix)
	}
	for _, text := range s.TCPPorts {
		first, last, _ := strings.Cut(text, ":")
		start, _ := strconv.Atoi(first) // 0 is refused below
		end, _ := strconv.Atoi(last)
		if start < 1 || end <= start || end > 1<<16 {
			return p, fmt.Errorf("console.port_range has %q: wanted START:END with START below END, like 10000:10100", text)
		}
		for port := start; port < end; port++ {
			p.ports = append(p.ports, uint16(port))
		}
	}
	return p, nil
}
