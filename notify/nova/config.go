// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package nova

import (
	"log/slog"
	"time"

	"ferrite/internal/openstack"
)

// Config of a Caller.
type Config struct {
	openstack.Account `section:"nova"`

	Logger *slog.Logger
	Pause  func(try int) time.Duration // before try 2 and 3, without a Backlog; nil = about 1 s, 2 s

	Backlog Backlog // it needs Caller.CatchUp; nil = an update is dropped after its third try

	// InBacklog reports whether a node is in Backlog; nil = all count as that while any is.
	InBacklog func(node string) bool
}

// Validate reports an invalid setting.
func (c Config) Validate() error { return c.Account.Validate(openstack.Compute) }
