// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rabbit

import (
	"fmt"

	amqp "github.com/rabbitmq/amqp091-go"
)

// declare makes sure that a key's messages have a queue, in which they wait for a listener.
//
// RabbitMQ refuses a declaration that differs from the first one. So what exists is taken in whatever form it has, and what is
// missing is created exactly as oslo.messaging would create it.
func (c *connection) declare(s Settings, key string) error {
	durable := s.Durable || s.Quorum
	err := c.findOrCreate(func(create bool) error {
		call := c.channel.ExchangeDeclarePassive
		if create {
			call = c.channel.ExchangeDeclare
		}
		return call(s.Exchange, amqp.ExchangeTopic, durable, s.AutoDelete, false, false, nil)
	})
	if err != nil {
		return fmt.Errorf("declaring exchange %s: %w", s.Exchange, err)
	}

	err = c.findOrCreate(func(create bool) error {
		call := c.channel.QueueDeclarePassive
		if create {
			call = c.channel.QueueDeclare
		}
		_, err := call(key, durable, s.AutoDelete, false, false, s.queueArguments())
		return err
	})
	if err == nil {
		err = c.channel.QueueBind(key, key, s.Exchange, false, nil)
	}
	if err != nil {
		return fmt.Errorf("declaring queue %s: %w", key, err)
	}
	return nil
}

func (c *connection) findOrCreate(declare func(create bool) error) error {
	err := declare(false)
	if !hasCode(err, amqp.NotFound) {
		return err
	}

	err = c.openChannel() // the broker closes a channel with each error
	if err != nil {
		return err
	}
	return declare(true)
}

func (s Settings) queueArguments() amqp.Table {
	if !s.Quorum {
		if s.Mirrored {
			return amqp.Table{"x-ha-policy": "all"}
		}
		return nil
	}

	all := amqp.Table{"x-queue-type": "quorum"}
	for name, limit := range map[string]int{
		"x-delivery-limit":       s.DeliveryLimit,
		"x-max-in-memory-length": s.MemoryLength,
		"x-max-in-memory-bytes":  s.MemoryBytes,
	} {
		if limit > 0 {
			all[name] = int64(limit)
		}
	}
	return all
}
