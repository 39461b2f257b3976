// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package sensors reads the sensors of machines in rounds, and publishes them to NATS and Prometheus under the names of Ironic and
// ironic-prometheus-exporter.
//
// # Usage
//
//	c := sensors.New(sensors.Config{Settings: settings, Store: store, Fleet: fleet, Sweep: fleet.Sweep(), Wanted: mine, ...})
//	go c.Run(ctx)                              // a round each interval
//	mux.Handle("/metrics/sensors", c)          // the newest values
//
// # Concurrency
//
// A Collector may be used from any goroutine. Package visits runs its readings, as many at once as there are workers.
//
// # Failure
//
// A machine that cannot be read is logged, counted and left out of some rounds; its old values are dropped. A message that NATS does
// not accept is counted and not sent again.
package sensors
