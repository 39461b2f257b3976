// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"fmt"
	"time"

	"ferrite/actors/monitor/sensors"
	"ferrite/notify"
)

// collect starts the rounds of sensor readings when they are wanted.
func (c *Conductor) collect(context.Context) error {
	if !c.cfg.Sensors.Wanted() {
		return nil
	}
	var out *notify.Casual
	if c.nats != nil || c.cfg.NATSURL != "" {
		link := notify.Link{URL: c.cfg.NATSURL, Name: "ferrite-" + c.cfg.Name + "-sensors"} // no stream: nobody misses an old temperature
		if c.nats != nil {
			link.InProcess = c.nats
		}
		bus, err := notify.Connect(link)
		if err != nil {
			return fmt.Errorf("nats_url: %w", err)
		}
		out = notify.NewCasual(bus, "NATS", c.log)
	}

	toRabbit, err := c.relaySensors()
	if err != nil {
		return err
	}

	collector := sensors.New(sensors.Config{
		Settings: c.cfg.Sensors, Host: c.cfg.Name, Format: c.cfg.NotificationFormat, Out: out, Copy: toRabbit, Logger: c.log,
		Store: c.store, Wanted: c.placement.Mine, Fleet: c.fleet, Sweep: c.fleet.Sweep(), Drivers: c.drivers, Policy: &c.cfg.Policy,
		Requests: c.requestTimes, Visits: &c.visits, Place: c.placeOf,
	})
	c.sensors.Store(collector)
	c.spawn("sensors", collector.Run)
	return nil
}

// requestTimes returns the BMC request timers by operation.
func (c *Conductor) requestTimes() map[string]sensors.Timer {
	out := map[string]sensors.Timer{}
	for _, l := range c.fleet.Latencies() {
		t := out[l.Op]
		t.Count += l.Count
		t.Sum += time.Duration(l.Sum * float64(time.Second))
		out[l.Op] = t
	}
	return out
}

// sensorMetrics sends the figures of the rounds, if those are wanted.
func (c *core) sensorMetrics(out scrape) {
	if !c.cfg.Sensors.Wanted() {
		return
	}
	s := c.sensors.Load().Stats()
	out.add("conductor_sensor_rounds_total", "Rounds of sensor readings that have ended.", float64(s.Rounds), nil)
	out.add("conductor_sensor_nodes_total", "Machines whose sensors were read.", float64(s.Read), nil)
	out.add("conductor_sensor_failures_total", "Machines whose sensors could not be read, or that have none that is wanted.", float64(s.Failed), nil)
	out.add("conductor_sensor_late_total", "Machines that a round did not reach in time (sensor_data.wait_timeout).", float64(s.Late), nil)
	out.add("conductor_sensor_published_total", "Messages of sensor data that NATS has taken.", float64(s.Sent), nil)
	out.add("conductor_sensor_unpublished_total", "Messages of sensor data that NATS did not take; they are not sent again.", float64(s.Unsent), nil)
}
