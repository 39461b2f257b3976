// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rabbit

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"ferrite/notify"
)

// Bus is a notify.Bus that publishes to RabbitMQ.
type Bus struct {
	broker broker
	client string
	next   int         // the host to try next
	open   *connection // nil = there is none

	skipped *Rejections
	log     *slog.Logger
}

// NewBus returns a bus that connects when it is first used, under the name client.
func NewBus(s Settings, client string, skipped *Rejections, log *slog.Logger) (*Bus, error) {
	b, err := s.resolve()
	if err != nil {
		return nil, err
	}
	return &Bus{broker: b, client: client, skipped: skipped, log: log}, nil
}

// Publish sends a packet and waits for its confirmation. With several in flight, one that the broker rejects would be overtaken.
func (b *Bus) Publish(ctx context.Context, p notify.Packet) (taken bool, err error) {
	key, message, err := b.broker.encode(p)
	if err != nil {
		return false, err
	}

	err = b.connect(ctx)
	if err != nil {
		return false, err
	}

	err = b.open.send(ctx, b.broker.Settings, key, message)
	if errors.Is(err, errRejected) && b.broker.SkipRejected {
		b.skipped.add(b.log, key)
		return true, nil
	}
	if err != nil {
		err = fmt.Errorf("%s: %w", b.open.address, err)
		b.Reset()
	}
	return err == nil, err
}

// connect keeps a connection that works, and otherwise tries each host once.
func (b *Bus) connect(ctx context.Context) error {
	if b.open != nil && !b.open.channel.IsClosed() {
		return nil
	}
	b.Reset()

	var failures []error
	for range b.broker.hosts {
		h := b.broker.hosts[b.next]
		b.next = (b.next + 1) % len(b.broker.hosts)

		c, err := b.broker.connect(ctx, h, b.client)
		if err == nil {
			b.open = c
			return nil
		}
		failures = append(failures, fmt.Errorf("%s: %w", h.address(), err))
	}
	return errors.Join(failures...)
}

// Confirm has nothing to wait for.
func (*Bus) Confirm(context.Context) error { return nil }

// Reset closes the connection.
func (b *Bus) Reset() {
	if b.open != nil {
		b.open.close()
		b.open = nil
	}
}

// Answer is the result of signing in at one host.
type Answer struct {
	Address string
	Err     error
}

// Probe signs in at every host, and changes nothing there. Settings that are unused or invalid have no hosts.
func (s Settings) Probe(ctx context.Context) []Answer {
	b, err := s.resolve()
	if err != nil || !s.Enabled() {
		return nil
	}

	answers := make([]Answer, len(b.hosts))
	var group sync.WaitGroup
	for i, h := range b.hosts {
		group.Go(func() {
			c, err := b.connect(ctx, h, "ferrite doctor")
			if err == nil {
				c.close()
			}
			answers[i] = Answer{h.address(), err}
		})
	}
	group.Wait()
	return answers
}
