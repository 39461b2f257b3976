// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"cmp"
	"context"
	"fmt"

	"ferrite/actors"
	"ferrite/cluster/conductor/internal/novabacklog"
	"ferrite/notify"
	"ferrite/notify/nova"
)

// callback starts the worker of Nova's callback, or deletes its cursor when the callback is disabled (N3). A callback that is enabled
// later sees only new events.
func (c *Conductor) callback(ctx context.Context) error {
	if !c.cfg.tellsNova() {
		return again(ctx, func() error { return leave(ctx, c.store, novaCursor) })
	}
	cfg := c.cfg.Nova
	cfg.Logger = cmp.Or(cfg.Logger, c.log)
	backlog := &novabacklog.Set{Store: c.store}
	cfg.Backlog, cfg.InBacklog = backlog, backlog.Has
	caller, err := nova.New(cfg)
	if err != nil {
		return err
	}
	if err := again(ctx, func() error { return enter(ctx, c.store, novaCursor, c.store.Applied()) }); err != nil {
		return err
	}
	c.nova = caller
	backlog.Accepted = func() uint64 { return caller.Stats().Sent }
	worker := notify.New(notify.Config{
		Feed: feed{c.store, novaCursor}, Bus: caller, Takes: nova.Takes, Logger: c.log, Cluster: c.identity,
		Receiver: "Nova",
	})
	c.spawn("nova", c.leading(worker.Run))
	c.spawn("nova backlog", c.leading(caller.CatchUp))
	return nil
}

// tellsNova reports whether Nova's power callback is enabled and has an endpoint.
func (c Config) tellsNova() bool { return c.NovaPower && c.Nova.Enabled() }

// eventEncoder writes the notifications of a change, and Nova's record.
func (c *Conductor) eventEncoder() actors.Encoder {
	if c.nova == nil {
		return &c.encoder
	}
	return &nova.Encoder{Inner: &c.encoder, Logger: c.log}
}

// subnetTopic returns the topic of subnet outages, "" = none. It is the first topic, so that a stream captures them.
func (c Config) subnetTopic() string {
	switch {
	case c.NotificationLevel == "" || c.NotificationLevel == "critical":
		return ""
	case len(c.Topics) == 0:
		return notify.DefaultTopic
	default:
		return c.Topics[0]
	}
}

// checkMessaging returns an error that names an invalid setting of NATS, RabbitMQ, the outbox or Nova.
func (c Config) checkMessaging() error {
	err := c.Rabbit.Validate()
	if err != nil {
		return err
	}

	switch {
	case c.NATSJetStream && c.NATSURL == "":
		return fmt.Errorf("nats_jetstream is set, but nats_url is not: the embedded server stores nothing, wanted a NATS with JetStream")
	case c.OutboxMaxAge < 0 || c.OutboxMaxBytes < 0 || c.OutboxKeep < 0:
		return fmt.Errorf("the bounds of the outbox are %s, %d bytes and %s: wanted nothing below 0", c.OutboxMaxAge, c.OutboxMaxBytes, c.OutboxKeep)
	case c.NovaPower:
		return c.Nova.Validate()
	default:
		return nil
	}
}

// novaStats are the callback's figures; zero without one.
func (c *Conductor) novaStats() nova.Stats {
	if c.nova == nil {
		return nova.Stats{}
	}
	return c.nova.Stats()
}

// novaBacklog counts the nodes whose power state waits for Nova.
func (c *Conductor) novaBacklog() int {
	if c.nova == nil {
		return 0
	}
	backlog := novabacklog.Set{Store: c.store}
	return backlog.Len()
}

// busStats are the figures of NATS's publisher; zero without one.
func (c *Conductor) busStats() notify.Stats {
	if c.publisher == nil {
		return notify.Stats{}
	}
	return c.publisher.Stats()
}
