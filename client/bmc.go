// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"ferrite/internal/errcode"
	"ferrite/node"
)

// Sensor is the current reading of one of a machine's sensors, as its BMC reports it.
type Sensor struct {
	ID         string             `json:"sensor_id"` // "Inlet Temp (0x5)"
	Name       string             `json:"name"`
	Type       string             `json:"type"`      // "Temperature"
	Entity     string             `json:"entity_id"` // what it belongs to
	Value      *float64           `json:"value"`     // nil = no number, or none now
	Unit       *string            `json:"unit"`
	Readable   bool               `json:"readable"`
	Status     *string            `json:"status"` // of a sensor with thresholds: "ok", "Upper Critical" ...
	States     []string           `json:"states"` // of a discrete sensor
	Thresholds map[string]float64 `json:"thresholds"`
	Reason     *string            `json:"reason"` // why it is not readable
}

// Health returns "ok", "warning" or "critical" by the rule of a node's sensor_health; "" = the sensor has no reading.
func (s Sensor) Health() string {
	reading := node.Sensor{Known: s.Readable, States: s.States}
	if s.Status != nil {
		reading.Status = *s.Status
	}
	return reading.Judge()
}

// Told holds the items that a BMC returned, and those that could not be read, each with the reason.
type Told[T any] struct {
	All     []T
	Missing []string
}

// Event is an entry of a machine's event log.
type Event struct {
	ID       int        `json:"id"`
	Time     *time.Time `json:"time"` // nil = the BMC does not know
	Record   int        `json:"record_type"`
	Sensor   *string    `json:"sensor_id"`
	Type     *string    `json:"sensor_type"`
	Text     *string    `json:"event"`
	Asserted bool       `json:"asserted"`
	Data     string     `json:"data"` // hexadecimal

	// Only Redfish has these.
	EntryID  string `json:"entry_id,omitempty"` // ID is 0 unless this is a small number
	Severity string `json:"severity,omitempty"` // ok, warning or critical
}

// BootDevice is what a machine boots from next.
type BootDevice struct {
	Device     *string `json:"boot_device"` // nil = the BMC does not say
	Persistent *bool   `json:"persistent"`
}

func extensionPath(ident, what string) string {
	return "/v1/x/nodes/" + url.PathEscape(ident) + "/" + what
}

// Sensors reads a machine's sensors now (GET /v1/x/nodes/IDENT/sensors, Ferrite only).
func (c *Client) Sensors(ctx context.Context, ident string) ([]Sensor, error) {
	out, err := c.ToldSensors(ctx, ident)
	return out.All, err
}

// ToldSensors is like Sensors, but also returns the items that could not be read.
func (c *Client) ToldSensors(ctx context.Context, ident string) (Told[Sensor], error) {
	var out struct {
		Sensors []Sensor
		Missing []string
	}
	err := c.call(ctx, http.MethodGet, extensionPath(ident, "sensors"), nil, &out)
	return Told[Sensor]{out.Sensors, out.Missing}, err
}

// Events reads the newest entries of a machine's event log, oldest of them first; limit 0 = as many as the service gives.
func (c *Client) Events(ctx context.Context, ident string, limit int) ([]Event, error) {
	out, err := c.ToldEvents(ctx, ident, limit)
	return out.All, err
}

// ToldEvents is like Events, but also returns the items that could not be read.
func (c *Client) ToldEvents(ctx context.Context, ident string, limit int) (Told[Event], error) {
	var out struct {
		Events  []Event
		Missing []string
	}
	path := extensionPath(ident, "events")
	if limit > 0 {
		path += "?limit=" + strconv.Itoa(limit)
	}
	err := c.call(ctx, http.MethodGet, path, nil, &out)
	return Told[Event]{out.Events, out.Missing}, err
}

// ClearEvents empties a machine's event log.
func (c *Client) ClearEvents(ctx context.Context, ident string) error {
	return c.call(ctx, http.MethodDelete, extensionPath(ident, "events"), nil, nil)
}

// Identify turns a machine's identify light on for span (whole seconds, 255 at most), off (0), or on indefinitely (below 0).
func (c *Client) Identify(ctx context.Context, ident string, span time.Duration) error {
	body := map[string]any{"seconds": int(span / time.Second)}
	switch {
	case span < 0:
		body = map[string]any{"state": "on"}
	case span == 0:
		body = map[string]any{"state": "off"}
	}
	return c.call(ctx, http.MethodPut, extensionPath(ident, "identify"), body, nil)
}

// ResetBMC restarts a machine's BMC, not the machine. It returns once the reset has been accepted.
func (c *Client) ResetBMC(ctx context.Context, ident string, cold bool) error {
	return c.call(ctx, http.MethodPost, nodePath(ident, "vendor_passthru", "bmc_reset"), map[string]any{"warm": !cold}, nil)
}

// SetBMCPassword has the password of a node's BMC changed to one of 8 to 16 printable ASCII characters. key is a label for what that was
// made from. It returns once the request has been accepted, and may be repeated.
func (c *Client) SetBMCPassword(ctx context.Context, ident, password, key string) error {
	return c.call(ctx, http.MethodPut, extensionPath(ident, "bmc-password"), map[string]any{"password": password, "key": key}, nil)
}

// WaitBMCPassword polls a node until that change has ended. It returns the node also if the change has failed.
func (c *Client) WaitBMCPassword(ctx context.Context, ident, key string) (*Node, error) {
	n, err := c.wait(ctx, ident, "a new BMC password", func(n *Node) (bool, bool) {
		return n.DriverInternalInfo[node.PasswordChangeKey] != node.PasswordChanging, false
	})
	if err != nil {
		return n, err
	}
	if info := n.DriverInternalInfo; info[node.PasswordChangeKey] != nil || info[node.PasswordKeyKey] != key {
		return n, errcode.Mark(errcode.OperationFailed, errors.New(cmp.Or(n.LastError, "the node does not have the new password: see its timeline")))
	}
	return n, nil
}

// GetBootDevice returns the device that a machine boots from next.
func (c *Client) GetBootDevice(ctx context.Context, ident string) (BootDevice, error) {
	var out BootDevice
	err := c.call(ctx, http.MethodGet, nodePath(ident, "management", "boot_device"), nil, &out)
	return out, err
}

// SetBootDevice sets the boot device, for the next boot only or persistently.
func (c *Client) SetBootDevice(ctx context.Context, ident, device string, persistent bool) error {
	return c.call(ctx, http.MethodPut, nodePath(ident, "management", "boot_device"), map[string]any{"boot_device": device, "persistent": persistent}, nil)
}
