// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"net"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/cluster/conductor"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/internal/config"
)

// guards reports the protections that the settings leave off.
func (e *examination) guards() {
	for _, what := range e.settings.Unenforced() {
		e.add(areaSettings.Fail("restrictions", what, "restrictions that have an effect", "protect the site in another way, then take it out"))
	}
	g := e.cfg.Guards
	if g.RamdiskEndpoints && !g.AgentTLS {
		const found = "agent.require_tls is off: an agent without TLS gets its token, config drive and rescue password in clear"
		if e.cfg.Direct.Kernel != "" || e.cfg.Boot.Listen != "" || !config.Loopback(e.cfg.APIListen) {
			e.add(areaSettings.Warn("agents", found, "agents that use TLS", "leave agent.require_tls out; ironic-python-agent uses TLS by default"))
		} else {
			e.add(areaSettings.OK("agents", "agent.require_tls is off, and no agent is booted or reaches the API"))
		}
	}
	if g.PublicSensors && e.cfg.AuthStrategy != "noauth" && e.cfg.Sensors.Wanted() {
		e.add(areaSettings.Warn("sensors", "/metrics/sensors shows the nodes of all projects without credentials", "that projects see only their own nodes",
			"set api.public_sensor_metrics to false, or block the path at a proxy"))
	}
}

// configuration reads the settings as "serve" would. If they are invalid, the machine checks use the defaults.
func (e *examination) configuration(c *cobra.Command) {
	const do = "correct it; \"ferrite config check\" reports the same, and docs/reference/config.md lists the allowed values"
	var err error
	e.settings, err = settings.Load(c)
	if err == nil {
		e.cfg, err = settings.Conductor(e.settings, e.version)
	}
	if err == nil {
		e.valid = true
	} else {
		for line := range strings.Lines(err.Error()) {
			e.add(areaSettings.Fail("valid", strings.TrimSpace(line), "settings that a conductor starts with", do))
		}
	}
	if e.settings == nil {
		if e.settings, err = config.Load(nil, nil, config.File{}); err != nil {
			panic(err) // the defaults are valid, or no test of package config passes
		}
		e.cfg = conductor.Defaults()
	}
	if !e.valid {
		return
	}
	e.add(areaSettings.OK("valid", "%d are set, the others have their defaults", len(settings.Rows(e.settings, &e.cfg, false))))
	if err := settings.CheckConfirmed(c, e.settings); err != nil {
		e.add(areaSettings.Fail("files", err.Error(), "settings that a conductor starts with", "review and confirm them"))
	}
	e.unusedSettings()
	for _, gap := range e.settings.Gaps() {
		e.add(areaSettings.Warn("addresses", gap.Problem, "a conductor that clients and machines reach", `add the lines that "ferrite config check" prints`))
	}
	e.guards()
	if _, _, err := net.SplitHostPort(e.cfg.APIListen); err == nil && e.cfg.AuthStrategy == "noauth" && !config.Loopback(e.cfg.APIListen) {
		e.add(areaSettings.Warn("who may use the API", "everybody who reaches "+e.cfg.APIListen, "users that sign in", "auth_strategy: http_basic, htpasswd_file and api_tls_cert"))
	}
	if _, _, err := net.SplitHostPort(e.cfg.NATSListen); err == nil && e.cfg.NATSHtpasswdFile == "" && !config.Loopback(e.cfg.NATSListen) {
		e.add(areaSettings.Warn("who may listen", "everybody who reaches "+e.cfg.NATSListen, "users that sign in", "nats_htpasswd_file"))
	}
}

// unusedSettings sums up the harmless lines, because an ironic.conf has dozens, which would bury the others.
func (e *examination) unusedSettings() {
	harmless := e.settings.HarmlessNotes()
	if len(harmless) > 0 {
		e.add(areaSettings.OK("in use", `some of Ironic's options are not needed here; "ferrite config check" lists them`))
	}

	for _, note := range e.settings.Notes() {
		if !slices.Contains(harmless, note) {
			e.add(areaSettings.Warn("in use", note, "settings that have an effect", "take it out"))
		}
	}
}
