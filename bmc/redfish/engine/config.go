// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"log/slog"
	"net"
	"net/netip"
	"strconv"
	"time"

	"ferrite/bmc/redfish/http1"
	"ferrite/bmc/redfish/resource"
	"ferrite/internal/config"
	"ferrite/node"
)

// Config holds the limits of an Engine.
type Config struct {
	ConnectTimeout    time.Duration `setting:"redfish.connect_timeout"`
	ReadTimeout       time.Duration `setting:"redfish.read_timeout"`
	UploadTimeout     time.Duration `setting:"redfish.upload_timeout"`
	KeptConnections   int           `setting:"redfish.kept_connections"`
	ConnectRate       int           `setting:"redfish.connect_rate"`
	SubnetConnectRate int           `setting:"redfish.subnet_connect_rate"`
	UseProxy          bool          `setting:"redfish.use_proxy"`
	Health            bool          `setting:"enable_health_monitoring"`

	// A limit that has its default value grows with the fleet, unless the site has given that value.
	KeptConnectionsGiven, ConnectRateGiven bool

	Linger       time.Duration // how long a second connection, or a session that no sweep uses, stays idle
	AuthBackOff  time.Duration // pause after the first refused login
	AuthRest     time.Duration // pause after each further one
	SessionsFile string        // lists open sessions for the clean-up after a crash; "" = none
	Logger       *slog.Logger

	// Dial, if set, replaces TCP, so that tests can run on a fake clock.
	Dial func(ctx context.Context, to netip.AddrPort) (net.Conn, error)
	// Intercept, if set, gets every request, logins and redirects included. Only a call of send passes it on to the BMC. The answer is
	// valid until Intercept returns.
	Intercept func(r *http1.Request, send func() (*http1.Reader, error)) error
}

// Defaults returns the default limits.
func Defaults() Config {
	return config.Defaults(Config{Linger: 30 * time.Second, AuthBackOff: 5 * time.Minute, AuthRest: 4 * time.Hour})
}

func (c Config) poolFollowsFleet() bool {
	return !c.KeptConnectionsGiven && c.KeptConnections == Defaults().KeptConnections
}

func (c Config) rateFollowsFleet() bool {
	return !c.ConnectRateGiven && c.ConnectRate == Defaults().ConnectRate
}

// Authentication types.
const (
	AuthAuto    = "auto"
	AuthBasic   = "basic"
	AuthSession = "session"
)

// Place is the address of a Redfish service and the login to it.
type Place struct {
	Endpoint
	TLS
	Plain          bool   // HTTP without TLS
	Root           string // path of the service root
	User, Password string
	Auth           string
}

// Endpoint is a BMC's network address.
type Endpoint struct {
	Host string
	Port uint16
}

// TLS says how a connection is secured.
type TLS struct {
	Insecure   bool
	CA         string // file or directory; "" = the system's authorities
	MinVersion uint16 // 0 = TLS 1.2
	Ciphers    string // see CipherSuites
}

// String returns host:port.
func (e Endpoint) String() string { return net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port))) }

// Caller says on whose behalf a request is sent, which decides whether it may try a login that was refused.
type Caller struct {
	Request any           // identifies a user's request, which has one try; nil = the conductor's own work
	Query   bool          // the request only reads, and a script may repeat it endlessly
	Command bool          // the request belongs to a command, so it may interrupt readings (S29)
	System  string        // tells the machine from others behind its BMC; "" = it is the only one
	Restart bool          // the BMC may be restarting, and refuses good logins meanwhile
	Refused *node.Refusal // from the node's record
	Secret  string        // a further password, which no error may quote
	Budget  *int          // bytes of answers that the caller still accepts; nil = no bound
	Until   time.Time     // ends the search for the system; zero = the context does
	Pin     *Pin          // nil = the requests may go to any machine
	Large   bool          // the answers may be as large as a registry, and a collection may have largeFactor times the members
	Partial bool          // a system that comes with status 500 will do, if it shows its power state

	// Recognizes reports whether a system is certainly the right one, whatever the others are; nil = none is.
	Recognizes func(system resource.Object) bool

	priority priority
	reading  bool   // of the sweep
	share    *share // see InMemory; nil = the answers are not charged
	keeps    bool   // the answers are pages, which stay in memory together
	anew     bool   // see LogIn
}

// InBackground returns the caller for work that nobody waits for, which is paced like the sweep's readings.
func (c Caller) InBackground() Caller {
	c.priority = periodic
	return c
}

// priority distinguishes the sweep's readings from requests that somebody waits for. It also applies to the logins and logouts that a
// request causes.
type priority int

const (
	urgent   priority = iota // a new connection counts against the connect rates, but does not wait for them
	periodic                 // a reading: it waits for the connect rates, and never spends a try of the password to explain a 401
)
