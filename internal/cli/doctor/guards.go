// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import "ferrite/internal/config"

// guards reports the protections that the settings leave off.
func (e *examination) guards() {
	for _, what := range e.settings.Unenforced() {
		e.add(areaSettings.Fail("restrictions", what, "restrictions that have an effect", "protect the site in another way, then take it out"))
	}
	g := e.cfg.Guards
	if g.RamdiskEndpoints && !g.AgentTLS {
		const found = "agent.require_tls is off: an agent without TLS gets its token, config drive and rescue password in clear"
		if e.cfg.Direct.Kernel != "" || e.cfg.Boot.Listen != "" || !config.Loopback(e.cfg.APIListen) {
			e.add(areaSettings.Warn("agents", found, "agents that use TLS", "set agent.require_tls; ironic-python-agent uses TLS by default"))
		} else {
			e.add(areaSettings.OK("agents", "agent.require_tls is off, and no agent is booted or reaches the API"))
		}
	}
	if g.PublicSensors && e.cfg.AuthStrategy == "keystone" && e.cfg.Sensors.Wanted() {
		e.add(areaSettings.Warn("sensors", "/metrics/sensors shows the nodes of all projects without credentials", "that projects see only their own nodes",
			"set api.public_sensor_metrics to false, or block the path at a proxy"))
	}
}
