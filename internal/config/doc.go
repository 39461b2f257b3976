// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package config reads Ferrite's settings: one table of options, four sources.
//
// # Usage
//
//	config.RegisterFlags(cmd.Flags())
//	c, err := config.Load(cmd.Flags(), os.Environ(), config.File{Name: "ferrite.yaml", Text: text})
//	every := c.Duration("sync_power_state_interval")
//
// Few callers read by key: a field of a component's Config names its setting in a tag, `setting:"max_waiting_requests"`, and Fill
// writes it there. The table says once what the default is (Defaults, Complete), and what may change in a running conductor (Reloaded).
//
// A flag wins over the environment, that over the files (YAML, or INI as Ironic's; the last one wins), those over the default. Keys bear Ironic's names; a group
// other than conductor is a prefix: key ipmi.min_command_interval, flag --ipmi-min-command-interval, environment
// FERRITE_IPMI_MIN_COMMAND_INTERVAL. Ironic's OS_SECTION__OPTION variables override only an INI file. Its options that have another name
// here are in the table counterparts; they count only where Ferrite's own key is not set. The table in fates_*.go has all of Ironic's options,
// each with its section, its type and what becomes of it here.
//
// # Concurrency
//
// A Config is not written to after Load.
//
// # Failure
//
// An unknown key or a bad value is an error that names the key, the value, where it came from and what is allowed.
//
// # Design
//
// Ferrite's own key wins even against an OS_ variable, because a site's file may keep a stale value under Ironic's name. An option of
// Ironic's that is unsafe or cannot work here is left out with a note, and does not stop the conductor.
package config
