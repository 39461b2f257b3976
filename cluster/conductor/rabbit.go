// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"errors"
	"fmt"
	"time"

	"ferrite/cluster/conductor/internal/rabbit"
	"ferrite/internal/sched/ctxtime"
	"ferrite/notify"
	"ferrite/persistence"
)

// sendToRabbit starts the publisher for RabbitMQ, if the settings ask for one (N5). A broker that cannot be reached stops nothing.
func (c *Conductor) sendToRabbit(ctx context.Context) error {
	defer c.spawn("cursor of RabbitMQ", c.tendRabbitCursor)
	if !c.cfg.Rabbit.Enabled() {
		return nil
	}

	bus, err := rabbit.NewBus(c.cfg.Rabbit, "ferrite-"+c.cfg.Name, &c.rejections, c.log)
	if err != nil {
		return err
	}
	err = again(ctx, func() error { return rabbit.Enter(ctx, c.store, c.cfg.Name) })
	if errors.Is(err, persistence.ErrDiskLow) { // cursors are still written then, and the conductor must start (R4)
		err = again(ctx, func() error { return enter(ctx, c.store, rabbit.Cursor, c.store.Applied()) })
	}
	if err != nil {
		return fmt.Errorf("the cursor of RabbitMQ: %w", err)
	}

	c.toRabbit = notify.New(notify.Config{
		Feed: feed{c.store, rabbit.Cursor}, Bus: bus, Takes: rabbit.Takes,
		Receiver: rabbit.Name, Logger: c.log, Cluster: c.identity,
	})
	c.spawn("publisher for RabbitMQ", c.leading(c.toRabbit.Run))
	return nil
}

// tendRabbitCursor keeps the list of senders true, also after a failed write or the removal of a conductor.
func (c *Conductor) tendRabbitCursor(ctx context.Context) error {
	if c.cfg.Rabbit.Suspended() { // a slip in the settings must not discard what waits
		<-ctx.Done()
		return nil
	}

	update := func() error {
		if c.cfg.Rabbit.Enabled() {
			return rabbit.Enter(ctx, c.store, c.cfg.Name)
		}
		return rabbit.Leave(ctx, c.store, func(name string) bool { return !c.isPeer(name) })
	}

	for ctx.Err() == nil {
		err := again(ctx, update)
		if err != nil && ctx.Err() == nil {
			c.log.Warn("which conductors send to RabbitMQ cannot be recorded; the next attempt is in a minute", "error", err)
		}
		ctxtime.Sleep(ctx, time.Minute)
	}
	return nil
}

// isPeer reports whether another conductor of the cluster has that name, whether it runs or not.
func (c *Conductor) isPeer(name string) bool {
	if name == c.cfg.Name || c.membership == nil {
		return false
	}

	for _, m := range c.membership.View().Members { // a newcomer has no record yet
		if m.Name == name {
			return true
		}
	}
	return c.registered.Find(name) != nil
}

// relaySensors returns the function that hands sensor data to RabbitMQ, or nil if none goes there.
func (c *Conductor) relaySensors() (offer func([]notify.Packet), err error) {
	if !c.cfg.Rabbit.Enabled() {
		return nil, nil
	}

	bus, err := rabbit.NewBus(c.cfg.Rabbit, "ferrite-"+c.cfg.Name+"-sensors", &c.rejections, c.log)
	if err != nil {
		return nil, err
	}
	c.sensorRelay = rabbit.NewRelay(bus, c.log)
	c.spawn("sensor data for RabbitMQ", c.sensorRelay.Run)
	return c.sensorRelay.Offer, nil
}

// rabbitMetrics takes the backlog from the log, so that it also shows under a leader that does not send to RabbitMQ.
func (c *Conductor) rabbitMetrics(s scrape) {
	waiting, age := c.store.Unsent(rabbit.Cursor, time.Now())
	s.add("conductor_rabbitmq_backlog", "Events in the outbox that wait for RabbitMQ; every conductor knows it: take max, not sum.",
		float64(waiting), nil)
	s.add("conductor_rabbitmq_backlog_seconds", "The age of the oldest event that waits for RabbitMQ.", age.Seconds(), nil)

	var stats notify.Stats
	if c.toRabbit != nil {
		stats = c.toRabbit.Stats()
		s.add("conductor_rabbitmq_up", "0 while this conductor publishes and RabbitMQ does not confirm it, else 1.",
			oneIf(!stats.Stuck), nil)
	}
	s.add("conductor_rabbitmq_published_total", "Notifications that RabbitMQ has confirmed to this conductor.",
		float64(stats.Published), nil)
	s.add("conductor_rabbitmq_refused_total", "Notifications that were too big for RabbitMQ; they are logged and skipped.",
		float64(stats.Refused), nil)
	s.add("conductor_rabbitmq_rejected_total", "Messages that a queue has rejected and missed, with rabbitmq_skip_rejected.",
		float64(c.rejections.Count()), nil)

	if c.sensorRelay != nil {
		s.add("conductor_rabbitmq_sensor_dropped_total", "Messages of sensor data that did not reach RabbitMQ.",
			float64(c.sensorRelay.Dropped()), nil)
	}
}
