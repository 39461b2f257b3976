// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"fmt"
	"log/slog"
	"runtime"
	"time"

	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/config"
)

// Config is how the engine treats BMCs. Start from Defaults.
type Config struct {
	Logger *slog.Logger

	// Shards is how many goroutines, each with its own sockets, share the BMCs; 0 = one for each two CPUs, two at the most: one handles
	// 100,000 readings per CPU second, and two that share CPUs with the rest of the process cost 10 % more per reading.
	Shards int `setting:"bmc_shards"`
	// Window is how many BMCs of a shard may have a command outstanding at once; fewer if their answers would not fit into its receive
	// buffer. A dead BMC occupies a slot until it times out.
	Window int
	// ReceiveBuffer is the requested size of a socket's receive buffer in bytes.
	ReceiveBuffer int
	// Handshakes is how many sessions are opened a second at most; 0 = no limit. Foreground calls go first.
	Handshakes float64 `setting:"ipmi.handshake_rate"`
	// Rate is how many readings a second are begun at most, SubnetRate how many in one subnet (a /24 of IPv4 or a /64 of IPv6); 0 = no
	// limit. A second's worth may come at once. Foreground calls count but do not wait. An engine that is one of several uses only its
	// share of all three: see Engine.Share.
	Rate       float64 `setting:"ipmi.rate"`
	SubnetRate float64 `setting:"ipmi.subnet_rate"`
	// Portable disables datagram batching, as on systems without it.
	Portable bool
	// Listen, if set, opens the sockets instead of the system, so that tests can run on a fake clock.
	Listen func() Socket
	// Intercept, if set, gets every call. Only a call of send passes it on to the BMC. It does not see what the engine sends by itself:
	// the commands that open, keep and close a session, and the power readings of a Handle.
	Intercept func(c *Call, send func() ([]byte, error)) ([]byte, error)
	// OneLogin ends a call when the first login to its BMC has named the user and failed, also if the BMC has not said why.
	OneLogin bool
	// StartsFile is where New and Close record starts and clean stops, so that a process that keeps dying does not fill the session
	// tables of its BMCs; "" = disabled.
	StartsFile string

	// Timeouts are the waits for an answer: the first try waits Timeouts[0], and so on, each +-20 %. Their sum is how
	// long a command that must not be repeated waits.
	Timeouts []time.Duration
	// CommandRetryTimeout bounds a command with all its retries.
	CommandRetryTimeout time.Duration `setting:"ipmi.command_retry_timeout"`
	// MinCommandInterval is the pause between mutating commands to one BMC.
	MinCommandInterval time.Duration `setting:"ipmi.min_command_interval"`
	// BusyDelay is the pause before a command is tried again that the BMC was too busy for.
	BusyDelay time.Duration
	// SessionIdle is how long a session without traffic is taken to be open; BMCs drop theirs after 60 s.
	SessionIdle time.Duration
	// LineKeepalive is how often a console checks that it still has its line, +-20 %. Some BMCs drop a session after 30 s.
	LineKeepalive time.Duration
	// AuthBackOff is how long a BMC that refused the login is left alone, so that accounts are not locked.
	AuthBackOff time.Duration
	// AuthRest is how long readings leave a BMC alone that refused the login again after AuthBackOff: a third try could be the one
	// that locks the account. The conductor's own commands wait as long, and a user's request may try after AuthBackOff.
	AuthRest time.Duration
	// SlotBackOff is the back-off for a BMC without a free session slot; the actual wait is one to three times this.
	SlotBackOff time.Duration

	// CipherSuiteVersions is [ipmi]cipher_suite_versions: suites to fall back to, the last one first. Empty = 3. Suites other than 3
	// and 17 are skipped: 0, 1 and 2 do not protect anything.
	CipherSuiteVersions []int
}

// Defaults returns the settings' defaults, and sensible values for fields without a setting.
func Defaults() Config {
	return config.Defaults(Config{
		Window: 8192, ReceiveBuffer: 8 << 20, Timeouts: []time.Duration{time.Second, 2 * time.Second, 4 * time.Second},
		BusyDelay: time.Second, SessionIdle: 50 * time.Second, AuthBackOff: 5 * time.Minute, AuthRest: 4 * time.Hour, SlotBackOff: 20 * time.Second,
		LineKeepalive: 20 * time.Second,
	})
}

// Validate reports an invalid setting.
func (c Config) Validate() error {
	for _, s := range c.CipherSuiteVersions {
		if s < 0 || s > 255 {
			return fmt.Errorf("ipmi.cipher_suite_versions holds %d: wanted suite numbers such as 3 and 17", s)
		}
	}
	for _, t := range c.Timeouts {
		if t <= 0 {
			return fmt.Errorf("an IPMI timeout is %s: wanted more than 0", t)
		}
	}
	switch {
	case c.Rate < 0 || c.SubnetRate < 0 || c.Handshakes < 0:
		return fmt.Errorf("an IPMI rate is below 0 (rate %g, subnet rate %g, handshakes %g): wanted 0 or more a second", c.Rate, c.SubnetRate, c.Handshakes)
	case len(c.Timeouts) == 0:
		return fmt.Errorf("the list of IPMI timeouts is empty: wanted at least one")
	case c.Window < 1:
		return fmt.Errorf("the IPMI window is %d: wanted at least 1", c.Window)
	case c.CommandRetryTimeout <= 0:
		return fmt.Errorf("ipmi.command_retry_timeout is %s: wanted more than 0", c.CommandRetryTimeout)
	case c.LineKeepalive <= 0:
		return fmt.Errorf("the keepalive interval of consoles is %s: wanted more than 0", c.LineKeepalive)
	case c.MinCommandInterval < 0:
		return fmt.Errorf("ipmi.min_command_interval is %s: wanted 0 or more", c.MinCommandInterval)
	default:
		return nil
	}
}

func (c Config) shards() int {
	if c.Shards > 0 {
		return c.Shards
	}
	return max(1, min(2, runtime.NumCPU()/2))
}

// order lists the suites to try: 17 first, then [ipmi]cipher_suite_versions from its end, or 3.
func (c Config) order() []*rmcp.Suite {
	out := []*rmcp.Suite{rmcp.Suites[17]}
	if len(c.CipherSuiteVersions) == 0 {
		return append(out, rmcp.Suites[3])
	}
	for i := len(c.CipherSuiteVersions) - 1; i >= 0; i-- {
		if s := rmcp.Suites[byte(c.CipherSuiteVersions[i])]; s != nil && s != out[0] {
			out = append(out, s)
		}
	}
	return out
}
