// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fake

import (
	"context"
	"errors"

	"ferrite/bmc"
	"ferrite/node"
)

// ConsoleError is a driver_info key that makes the fake console fail to start, with the value as the error.
const ConsoleError = "fake_console_error"

// StartConsole waits the console's delay.
func (f *driver) StartConsole(ctx context.Context, n *node.Node, p bmc.Permit) error {
	if err := permitted(ctx, p); err != nil {
		return err
	}
	if err := f.wait(ctx, "console"); err != nil {
		return err
	}
	if text, _ := n.DriverInfo[ConsoleError].(string); text != "" {
		return errors.New(text)
	}
	return nil
}

// StopConsole waits the console's delay.
func (f *driver) StopConsole(ctx context.Context, _ *node.Node, p bmc.Permit) error {
	if err := permitted(ctx, p); err != nil {
		return err
	}
	return f.wait(ctx, "console")
}

// ConsoleInfo is empty.
func (*driver) ConsoleInfo(*node.Node) map[string]any { return map[string]any{} }
