// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rabbit

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"ferrite/notify"
)

const (
	connectLimit = 10 * time.Second // for one host, until it has accepted the login
	sendLimit    = 30 * time.Second // for one message, until it is confirmed
	closeLimit   = time.Second
	heartbeat    = time.Minute
	frameSize    = 128 << 10
)

var (
	errRejected    = errors.New("a queue has rejected a message") // the other queues have it
	errSilent      = fmt.Errorf("it has not answered within %s", connectLimit)
	errUnconfirmed = fmt.Errorf("it has confirmed nothing for %s: check whether it is short of memory or disk space", sendLimit)
)

// connection is a session with one host. It is of no use after any error but errRejected.
type connection struct {
	address  string
	socket   net.Conn // below TLS
	session  *amqp.Connection
	declared map[string]bool // by routing key

	channel  *amqp.Channel
	returned chan amqp.Return
	closed   chan *amqp.Error
}

// connect signs in at a host. The broker shows client as the connection's name.
func (b broker) connect(ctx context.Context, h host, client string) (*connection, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, connectLimit, errSilent)
	defer cancel()

	socket, err := new(net.Dialer).DialContext(ctx, "tcp", h.address())
	if err != nil {
		return nil, err
	}

	c := &connection{address: h.address(), socket: socket, declared: map[string]bool{}}
	err = c.during(ctx, func() error { return c.signIn(ctx, b, h, client) })
	if err != nil {
		c.abort()
		return nil, err
	}
	return c, nil
}

func (c *connection) signIn(ctx context.Context, b broker, h host, client string) (err error) {
	stream := c.socket
	if b.TLS {
		cfg, err := b.tlsConfig(h.name)
		if err != nil {
			return err
		}

		secured := tls.Client(c.socket, cfg)
		err = secured.HandshakeContext(ctx)
		if err != nil {
			return err
		}
		stream = secured
	}

	c.session, err = amqp.Open(stream, amqp.Config{
		SASL: []amqp.Authentication{
			&amqp.PlainAuth{Username: h.user, Password: h.password},
			&amqp.AMQPlainAuth{Username: h.user, Password: h.password},
		},
		Vhost:      b.vhost,
		Heartbeat:  heartbeat,
		FrameSize:  frameSize,
		Locale:     "en_US",
		Properties: amqp.Table{"product": "Ferrite", "connection_name": client},
	})
	if err != nil {
		return fmt.Errorf("signing in: %w", err)
	}
	return c.openChannel()
}

func (c *connection) openChannel() error {
	channel, err := c.session.Channel()
	if err != nil {
		return err
	}

	c.channel = channel
	c.returned = channel.NotifyReturn(make(chan amqp.Return, 1))
	c.closed = channel.NotifyClose(make(chan *amqp.Error, 1))
	return channel.Confirm(false)
}

// during ends calls of the library when ctx ends. Only the loss of their socket interrupts them.
func (c *connection) during(ctx context.Context, calls func() error) error {
	stop := context.AfterFunc(ctx, c.abort)
	defer stop()

	err := calls()
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// send returns nil once the message is in a queue.
func (c *connection) send(ctx context.Context, s Settings, key string, m amqp.Publishing) error {
	ctx, cancel := context.WithTimeoutCause(ctx, sendLimit, errUnconfirmed)
	defer cancel()

	return c.during(ctx, func() error {
		if !c.declared[key] {
			err := c.declare(s, key)
			if err != nil {
				return err
			}
			c.declared[key] = true
		}
		return c.publish(ctx, s.Exchange, key, m)
	})
}

func (c *connection) publish(ctx context.Context, exchange, key string, m amqp.Publishing) error {
	const mandatory = true // the broker also confirms a message that has no queue, but then it returns it first
	confirmation, err := c.channel.PublishWithDeferredConfirm(exchange, key, mandatory, false, m)
	if err != nil {
		return err
	}

	confirmed, err := confirmation.WaitContext(ctx)
	switch {
	case err != nil:
		return err
	case len(c.returned) > 0:
		return fmt.Errorf("queue %s has vanished, and will be declared again", key)
	case confirmed:
		return nil
	case len(c.closed) == 0:
		return fmt.Errorf("%w for %s: check whether it is full, or set rabbitmq_skip_rejected", errRejected, key)
	}

	err = <-c.closed
	if hasCode(err, amqp.PreconditionFailed) { // of the conditions on a message, ours can fail only max_message_size
		return fmt.Errorf("%w: %w", notify.ErrRefused, err)
	}
	return err
}

// close takes leave of the broker, which would otherwise log a warning.
func (c *connection) close() {
	timer := time.AfterFunc(closeLimit, c.abort)
	defer timer.Stop()

	_ = c.session.Close()
	c.abort()
}

func (c *connection) abort() { _ = c.socket.Close() }

func hasCode(err error, code int) bool {
	var reply *amqp.Error
	return errors.As(err, &reply) && reply.Code == code
}
