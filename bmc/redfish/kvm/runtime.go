// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package kvm

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"strings"
	"time"

	"ferrite/bmc/internal/rfb"
	"ferrite/internal/sched/ctxtime"
)

// Config holds the settings of console containers.
type Config struct {
	Provider     string        `setting:"vnc.container_provider"`
	Executable   string        `setting:"vnc.container_executable"`
	Image        string        `setting:"vnc.console_image"`
	Max          int           `setting:"vnc.max_containers"`
	StartTimeout time.Duration `setting:"vnc.wait_for_ready_timeout"`

	Linger    time.Duration // a container outlives its last viewer by this long, for a page that is reloaded
	Conductor string        // labels the containers
	Logger    *slog.Logger
}

const (
	providerFake      = "fake"
	providerContainer = "container"

	vncPort       = "5900/tcp" // inside the container
	removeTimeout = 30 * time.Second
	dialPause     = 500 * time.Millisecond
)

// Check says why the settings cannot start a container. The fake provider passes, as in Ironic.
func (c Config) Check() error {
	switch {
	case c.Provider == providerFake:
		return nil
	case c.Provider != providerContainer:
		return fmt.Errorf("vnc.container_provider is %q, which Ferrite does not have: wanted container", c.Provider)
	case c.Image == "":
		return errors.New("vnc.console_image is empty: wanted the image of Ironic's console container")
	}
	if _, err := exec.LookPath(c.Executable); err != nil {
		return fmt.Errorf("vnc.container_executable: wanted podman or docker: %w", err)
	}
	return nil
}

// command runs the container runtime and returns the words of its output.
func (c Config) command(ctx context.Context, env []string, args ...string) ([]string, error) {
	cmd := exec.CommandContext(ctx, c.Executable, args...)
	cmd.Env, cmd.WaitDelay = append(os.Environ(), env...), 10*time.Second
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("%s %s: %w: %s", c.Executable, args[0], err, strings.TrimSpace(string(exit.Stderr)))
	}
	return strings.Fields(string(out)), err
}

func (c Config) label() string { return "ferrite.conductor=" + c.Conductor }

// run starts a container. The login travels in the environment, because all users of a host can read command lines.
func (c Config) run(ctx context.Context, name string, app App) error {
	_, err := c.command(ctx, []string{"APP_INFO=" + app.Info}, "run", "--detach", "--rm", "--name", name, "--label", c.label(),
		"--publish", "127.0.0.1::"+vncPort, "--env", "APP="+app.Name, "--env", "APP_INFO", "--env", "READ_ONLY=False", c.Image)
	return err
}

// remove also works during a shutdown.
func (c Config) remove(names ...string) {
	ctx, cancel := context.WithTimeout(context.Background(), removeTimeout)
	defer cancel()
	if _, err := c.command(ctx, nil, append([]string{"rm", "--force"}, names...)...); err != nil {
		c.Logger.Warn("a console container could not be removed", "containers", names, "error", err)
	}
}

func (c Config) removeLeftovers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, removeTimeout)
	defer cancel()
	if names, err := c.command(ctx, nil, "ps", "--all", "--quiet", "--filter", "label="+c.label()); err != nil {
		c.Logger.Warn("console containers could not be listed", "error", err)
	} else if len(names) > 0 {
		c.remove(names...)
	}
}

// dial waits for a container's VNC server. It asks for the port each time: that of an ended container may belong to another node's now.
func (c Config) dial(ctx context.Context, name string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, c.StartTimeout)
	defer cancel()
	for {
		published, err := c.command(ctx, nil, "port", name, vncPort)
		if err != nil {
			return nil, err
		}
		address, err := netip.ParseAddrPort(strings.Join(published, " "))
		if err != nil || !address.Addr().IsLoopback() {
			return nil, fmt.Errorf("%s port: wanted one loopback address with a port, found %.100q", c.Executable, published)
		}
		conn, err := connect(ctx, address)
		if err == nil || errors.Is(err, rfb.ErrIncompatible) {
			return conn, err
		}
		if !ctxtime.Sleep(ctx, dialPause) {
			return nil, fmt.Errorf("no VNC server answered within vnc.wait_for_ready_timeout (%s): %w", c.StartTimeout, err)
		}
	}
}

// connect includes the handshake, because a runtime's port forwarder accepts connections before the server listens.
func connect(ctx context.Context, address netip.AddrPort) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address.String())
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	if err := rfb.Connect(conn); err != nil {
		conn.Close()
		return nil, err
	}
	return conn, nil
}
