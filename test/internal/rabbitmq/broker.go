// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rabbitmq

import (
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/host/launch"
	"ferrite/internal/host/launch/launchtest"
)

const (
	// Password is that of the broker's only user. A URL must encode some of its characters.
	Password = "Qx7hidden@,%41"

	// Patience ends a wait that has failed; it is not a timing assertion.
	Patience = 5 * time.Minute

	shownBytes = 4 << 10 // of a process's output, after a failure
)

// Broker is a RabbitMQ that can be killed and started again with its data.
type Broker struct {
	*launch.Process
	Address string

	t      *testing.T
	dir    string
	mapper string // the port of epmd
}

// Start runs a broker with further lines of rabbitmq.conf.
func Start(t *testing.T, lines string) *Broker {
	t.Helper()
	b := &Broker{Address: "127.0.0.1:" + freePort(t), t: t, dir: t.TempDir(), mapper: freePort(t)}
	epmd := launchtest.Start(t, "epmd", exec.Command("epmd", "-address", "127.0.0.1", "-port", b.mapper), shownBytes)
	awaitPort(t, "127.0.0.1:"+b.mapper, epmd)

	b.Run(lines)
	return b
}

// Run starts a broker that does not run, and waits until it listens.
func (b *Broker) Run(lines string) {
	b.t.Helper()
	file := filepath.Join(b.dir, "rabbitmq.conf")
	text := fmt.Sprintf("listeners.tcp.default = %s\ndefault_user = ironic\ndefault_pass = %s\ndefault_vhost = metal\n%s\n",
		b.Address, Password, lines)
	require.NoError(b.t, os.WriteFile(file, []byte(text), 0o600))

	cmd := exec.Command("/usr/lib/rabbitmq/bin/rabbitmq-server")
	cmd.Dir = b.dir
	cmd.Env = []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + b.dir, "LANG=C.UTF-8",
		"RUNNING_UNDER_SYSTEMD=true", // the script then becomes the broker, so that a kill reaches it
		"ERL_EPMD_ADDRESS=127.0.0.1", "ERL_EPMD_PORT=" + b.mapper,
		"RABBITMQ_NODENAME=test@localhost", "RABBITMQ_DIST_PORT=" + freePort(b.t),
		"RABBITMQ_CONF_ENV_FILE=/dev/null", "RABBITMQ_CONFIG_FILE=" + file,
		"RABBITMQ_ENABLED_PLUGINS_FILE=" + filepath.Join(b.dir, "plugins"),
		"RABBITMQ_MNESIA_BASE=" + b.dir, "RABBITMQ_LOG_BASE=" + b.dir, "RABBITMQ_LOGS=-",
		"RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-start_epmd false +S 1 +sbwt none +sbwtdcpu none +sbwtdio none " +
			"-kernel inet_dist_use_interface {127,0,0,1}",
	}
	b.Process = launchtest.Start(b.t, "rabbitmq", cmd, shownBytes)
	await(b.t, b.Process, "Server startup complete")
}

// URL is the broker's transport_url.
func (b *Broker) URL() string { return URL(b.Address) }

// URL returns a transport_url with the login and virtual host that all brokers have.
func URL(addresses ...string) string {
	text := "rabbit://"
	for i, address := range addresses {
		if i > 0 {
			text += ","
		}
		text += "ironic:" + url.QueryEscape(Password) + "@" + address
	}
	return text + "/metal"
}

func freePort(t *testing.T) string {
	t.Helper()
	port, err := launch.Port("127.0.0.1")
	require.NoError(t, err)
	return strconv.Itoa(port)
}

func awaitPort(t *testing.T, address string, p *launch.Process) {
	t.Helper()
	require.NoError(t, launch.Await(t.Context(), Patience, func() error {
		c, err := net.DialTimeout("tcp", address, time.Second)
		if err != nil {
			return err
		}
		return c.Close()
	}, p))
}
