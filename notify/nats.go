// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Link says where NATS is and how to speak with it.
type Link struct {
	URL         string // nats://host:port, several with commas; user and password or token inside
	InProcess   Local  // a server in this process (*embedded.Server); then URL is not used
	Credentials string // path of a NATS credentials file, "" = none
	Name        string // shown in the server's list of connections
	JetStream   bool   // wait for a stream's acknowledgement of each message
	Cluster     string // as in Config: identifies our own messages in a stream
}

// Local is a NATS server in this process.
type Local interface {
	InProcessConn() (net.Conn, error)
	Login() (user, password string) // credentials for publishing; no user = none needed
}

const (
	dialWait    = 2 * time.Second  // for one server to answer
	confirmWait = 10 * time.Second // for a confirmation, or for the socket to take bytes
)

// headers of a published message.
const (
	headerID    = nats.MsgIdHdr // which JetStream uses to drop duplicates
	headerPlace = "Ferrite-Rev"
	headerNode  = "Ironic-Node"
)

// natsBus is a Bus over NATS. It makes a new connection for every attempt and closes it at the first error: the client library's
// reconnecting would join the end of a batch, sent on the new connection, to a beginning that was lost with the old one, and
// confirm both (N2: in revision order).
type natsBus struct {
	link Link
	opts []nats.Option

	conn  *nats.Conn // nil = none
	line  net.Conn   // under conn
	unbar func() bool
	js    *streams    // nil = core NATS
	head  nats.Header // reused for each message

	allowed map[string]bool // the subjects of our own events that conn has carried
	excused error           // conn's last error, if it concerns only an event of our own
}

var _ Bus = (*natsBus)(nil)

// Connect checks the link and returns its Bus. The connection itself is made by the first Publish, so a NATS that is
// not there yet is no error.
func Connect(l Link) (Bus, error) {
	if l.InProcess == nil {
		if err := checkURL(l.URL); err != nil {
			return nil, err
		}
	}
	b := &natsBus{link: l, head: make(nats.Header, 3)}
	b.opts = []nats.Option{
		nats.Name(l.Name), nats.NoReconnect(), nats.Timeout(dialWait), nats.FlusherTimeout(confirmWait),
		nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {}), // Confirm reads the error; the default prints it
	}
	if l.InProcess != nil {
		if user, password := l.InProcess.Login(); user != "" {
			b.opts = append(b.opts, nats.UserInfo(user, password))
		}
	}
	if l.Credentials != "" {
		b.opts = append(b.opts, nats.UserCredentials(l.Credentials))
	}
	return b, nil
}

func checkURL(list string) error {
	for _, one := range strings.Split(list, ",") {
		one = strings.TrimSpace(one)
		u, err := url.Parse(one)
		if err != nil || u.Host == "" || u.Hostname() == "" {
			return fmt.Errorf("nats-url: wanted nats://host:port, found %q", redacted(one, u))
		}
	}
	return nil
}

// shown is a list of addresses without passwords.
func shown(list string) string {
	parts := strings.Split(list, ",")
	for i, one := range parts {
		u, err := url.Parse(one)
		if err != nil {
			u = nil
		}
		parts[i] = redacted(one, u)
	}
	return strings.Join(parts, ",")
}

// redacted keeps passwords and tokens out of the error.
func redacted(text string, u *url.URL) string {
	if u == nil || u.User == nil {
		if i := strings.LastIndexByte(text, '@'); i >= 0 {
			return "..." + text[i:]
		}
		return text
	}

	if _, hasPassword := u.User.Password(); !hasPassword {
		u.User = url.User("xxxxx") // NATS takes a user without a password as a token
	}
	return u.Redacted()
}

// Publish sends a packet on the connection of this try; a stream has taken it when it returns.
func (b *natsBus) Publish(ctx context.Context, p Packet) (taken bool, err error) {
	if b.conn == nil {
		if err := b.dial(ctx); err != nil {
			return false, err
		}
	}
	b.head[headerID] = []string{p.ID}
	delete(b.head, headerPlace)
	if p.Place != "" { // else it is in no log
		b.head[headerPlace] = []string{p.Place}
	}
	delete(b.head, headerNode)
	if p.Node != "" {
		b.head[headerNode] = []string{p.Node}
	}
	m := &nats.Msg{Subject: p.Subject, Header: b.head, Data: p.Body}
	switch topic, own := ownTopic(p.Subject); {
	case b.js != nil && own:
		err = b.js.storeOwn(ctx, m, topic)
	case b.js != nil:
		err = b.js.publish(ctx, m)
	case own && !b.allowed[p.Subject]:
		err = b.publishOwn(ctx, m)
	default:
		err = b.conn.PublishMsg(m)
	}
	if hopeless(err) {
		err = fmt.Errorf("%w: %w", ErrRefused, err)
	}
	return b.js != nil && err == nil, err
}

// tooBigForStream is the JetStream error code of a message above the stream's limit.
const tooBigForStream = 10054

func hopeless(err error) bool {
	if api := (*jetstream.APIError)(nil); errors.As(err, &api) {
		return api.ErrorCode == tooBigForStream
	}
	return errors.Is(err, nats.ErrMaxPayload) || errors.Is(err, nats.ErrBadSubject)
}

// Confirm makes a round trip: the server answers it after all that was sent before. An error that the server reported
// on the way (a forbidden subject) counts, since it then dropped a message.
func (b *natsBus) Confirm(ctx context.Context) error {
	if b.conn == nil {
		return nats.ErrConnectionClosed
	}
	ctx, cancel := context.WithTimeout(ctx, confirmWait)
	defer cancel()
	if err := b.conn.FlushWithContext(ctx); err != nil {
		return err
	}
	if err := b.conn.LastError(); !errors.Is(err, b.excused) {
		return err
	}
	return nil
}

// Reset closes the connection.
func (b *natsBus) Reset() {
	if b.conn == nil {
		return
	}
	b.unbar()
	b.line.Close() // first, so that Close has nothing to wait for
	b.conn.Close()
	b.conn, b.line, b.js = nil, nil, nil
}

// dial makes a connection that is cut when ctx ends, whatever it is doing.
func (b *natsBus) dial(ctx context.Context) error {
	d := &dialer{ctx: ctx, inner: b.link.InProcess}
	opts := append(b.opts[:len(b.opts):len(b.opts)], nats.SetCustomDialer(d))
	if b.link.InProcess != nil {
		opts = append(opts, nats.InProcessServer(d))
	}
	conn, err := nats.Connect(b.link.URL, opts...)
	if err != nil {
		d.cut()
		if ctx.Err() != nil {
			return ctx.Err()
		}
		return err
	}
	b.conn, b.line, b.unbar = conn, d.conn, d.stop
	b.allowed, b.excused = map[string]bool{}, nil
	if b.link.JetStream {
		if b.js, err = newStreams(conn, spaceOf(b.link.Cluster)); err != nil {
			return err
		}
	}
	return nil
}

// dialer opens the transport under a connection and closes it when ctx ends.
type dialer struct {
	ctx   context.Context
	inner Local
	conn  net.Conn
	stop  func() bool
}

// Dial connects to a server over the network.
func (d *dialer) Dial(network, address string) (net.Conn, error) {
	c, err := (&net.Dialer{Timeout: dialWait}).DialContext(d.ctx, network, address)
	return d.keep(c, err)
}

// InProcessConn connects to a server in this process.
func (d *dialer) InProcessConn() (net.Conn, error) {
	c, err := d.inner.InProcessConn()
	return d.keep(c, err)
}

func (d *dialer) keep(c net.Conn, err error) (net.Conn, error) {
	d.cut()
	if err != nil {
		return nil, err
	}
	d.conn = c
	d.stop = context.AfterFunc(d.ctx, func() { c.Close() })
	return c, nil
}

// cut closes a transport whose NATS connection failed.
func (d *dialer) cut() {
	if d.conn != nil {
		d.stop()
		d.conn.Close()
		d.conn = nil
	}
}
