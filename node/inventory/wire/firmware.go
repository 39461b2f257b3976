// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"time"

	"ferrite/node/inventory"
)

type component = inventory.FirmwareComponent

// FirmwareComponents is the table of a firmware component's fields (spec api-endpoints.md, firmware).
var FirmwareComponents = newTable("firmware component", nil,
	moment("created_at", func(x *component) *time.Time { return &x.CreatedAt }).since(86).short().unsorted(),
	moment("updated_at", func(x *component) *time.Time { return &x.UpdatedAt }).since(86).short().unsorted(),
	plain("component", 0, func(x *component) *string { return &x.Component }).since(86).short().unsorted(),
	text("initial_version", 0, func(x *component) *string { return &x.InitialVersion }).since(86).short().unsorted(),
	text("current_version", 0, func(x *component) *string { return &x.CurrentVersion }).since(86).short().unsorted(),
	text("last_version_flashed", 0, func(x *component) *string { return &x.LastVersionFlashed }).since(86).short().unsorted(),
	text("vendor", 0, func(x *component) *string { return &x.Vendor }).since(114).short().unsorted(),
	text("model", 0, func(x *component) *string { return &x.Model }).since(114).short().unsorted(),
	text("serial_number", 0, func(x *component) *string { return &x.SerialNumber }).since(114).short().unsorted(),
)
