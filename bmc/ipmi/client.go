// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"fmt"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/engine"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/config"
)

// Config is how BMCs are treated. Start from Defaults.
type Config struct {
	engine.Config

	// Quirks override the built-in vendor quirks: "VENDOR:QUIRK+QUIRK", or "VENDOR:none".
	Quirks []string `setting:"ipmi.quirks"`
	// DisableBootTimeout tells BMCs to keep boot flags beyond 60 s.
	DisableBootTimeout bool `setting:"ipmi.disable_boot_timeout"`
	// DefaultBootMode is the boot mode of nodes that name none: "uefi" or "bios".
	DefaultBootMode string `setting:"deploy.default_boot_mode"`
	// Witness says which machine each node has; nil = any will do.
	Witness bmc.Witness
}

// Defaults returns the settings' defaults, and sensible values for fields without a setting.
func Defaults() Config { return config.Defaults(Config{Config: engine.Defaults()}) }

// Validate reports an invalid setting.
func (c Config) Validate() error {
	if _, err := vendorQuirks(c.Quirks); err != nil {
		return err
	}
	if c.DefaultBootMode != modeUEFI && c.DefaultBootMode != modeBIOS {
		return fmt.Errorf("deploy.default_boot_mode is %q: wanted uefi or bios", c.DefaultBootMode)
	}
	return c.Config.Validate()
}

// Client sends commands through its own engine; closing the client closes the engine.
type Client struct {
	*engine.Engine
	cfg     Config
	quirks  map[string]rmcp.Quirk // by vendor
	sensors repositories          // what BMCs have reported about their sensors
}

// Stats are the figures of a client's engine.
type Stats = engine.Stats

// Reasons are all keys that Stats.Drops can have.
func Reasons() []string { return rmcp.Reasons() }

// New starts the engine.
func New(cfg Config) (*Client, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	e, err := engine.New(cfg.Config)
	if err != nil {
		return nil, err
	}
	c := &Client{Engine: e, cfg: cfg}
	c.quirks, _ = vendorQuirks(cfg.Quirks) // Validate has checked them
	return c, nil
}
