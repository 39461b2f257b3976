// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"ferrite/node"
)

const exitTime = 5 * time.Second

// ErrUnsupported says that a program lacks an optional call.
var ErrUnsupported = errors.New("the program does not know the call")

// Check holds a program against the protocol. It has no method that sends a command (B1).
type Check struct {
	Calls int // made so far

	path    string
	log     *slog.Logger
	machine *machine
	process *process // nil = none runs
}

// NewCheck prepares the check of a program with one node. The log gets its error output. The caller must call Close.
func NewCheck(path string, n *node.Node, log *slog.Logger) (*Check, error) {
	m, err := machineOf(n)
	return &Check{path: path, log: log, machine: m}, err
}

// Close ends the program, and returns how it has ended.
func (c *Check) Close() error {
	running := c.process
	if running == nil {
		return nil
	}
	c.process = nil
	running.end(errEnded)
	return running.kill()
}

// Greet starts the program.
func (c *Check) Greet(ctx context.Context) (detail string, err error) {
	c.process, err = startProcess(context.WithoutCancel(ctx), c.path, c.log)
	if err != nil {
		return "", err
	}
	a, err := c.call(ctx, request{Call: callHello, Version: version})
	if _, isSilent := errors.AsType[hangError](err); isSilent {
		return "", fmt.Errorf("%w: let it flush its output after each line", err)
	}
	return fmt.Sprintf("version %d, parallel %d", a.Version, max(a.Parallel, 1)), err
}

// Power reads the power state.
func (c *Check) Power(ctx context.Context) (string, error) {
	a, err := c.call(ctx, request{Call: callPower, machine: c.machine})
	return string(powerStates[a.State]), err
}

// UnknownKey reads it with a key that the program must ignore.
func (c *Check) UnknownKey(ctx context.Context) (string, error) {
	_, err := c.call(ctx, request{Call: callPower, machine: c.machine, Novelty: true})
	return "it is ignored", err
}

// Boot reads the boot device.
func (c *Check) Boot(ctx context.Context) (string, error) {
	a, err := c.call(ctx, request{Call: callBoot, machine: c.machine})
	switch {
	case a.Error == unsupported:
		return "", ErrUnsupported
	case err == nil && a.Device != "" && !slices.Contains(bootDevices, a.Device):
		return "", fmt.Errorf(`it has answered the device %q: wanted "pxe", "disk" or ""`, c.process.clean(a.Device))
	default:
		return a.Device, err
	}
}

// Exit closes the program's input, and waits for its end.
func (c *Check) Exit(ctx context.Context) (string, error) {
	if err := c.revive(ctx); err != nil {
		return "", err
	}
	_ = c.process.input.Close() // the wait shows whether that has worked
	select {
	case <-c.process.life.Done():
	case <-ctx.Done():
		return "", context.Cause(ctx)
	case <-time.After(exitTime):
		return "", fmt.Errorf("it still runs %s after its input was closed: wanted it to exit", exitTime)
	}

	if why := c.Close(); !errors.Is(why, errEnded) {
		return "", why
	}
	return "the program exits", nil
}

// revive starts the program again after a breach, so that one check names several.
func (c *Check) revive(ctx context.Context) (err error) {
	if c.process == nil {
		_, err = c.Greet(ctx)
	}
	return err
}

func (c *Check) call(ctx context.Context, q request) (answer, error) {
	if err := c.revive(ctx); err != nil {
		return answer{}, err
	}
	running := c.process
	stop := context.AfterFunc(ctx, func() { running.end(context.Cause(ctx)) })
	defer stop()

	c.Calls++
	switch a, err := running.call(q, callTime); {
	case err != nil:
		return a, c.Close()
	case a.breach:
		return a, errors.New(a.Message)
	case a.Error != "":
		return a, fmt.Errorf("it has answered the error %q with the message %q", a.Error, a.Message)
	default:
		return a, nil
	}
}
