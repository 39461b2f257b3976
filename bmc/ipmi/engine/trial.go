// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"crypto/aes"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/shared/lockout"
	"ferrite/node"
)

// Trial is a session that has cost exactly one login. A record would log in again whenever that might help, so a trial has a socket of
// its own, and runs in its caller's goroutine.
type Trial struct {
	cfg     *Config
	sock    Socket
	addr    netip.AddrPort
	sess    *rmcp.Session
	in, out [rmcp.MaxPacket]byte
}

// Try logs in once, whatever was refused before. Its error is a *bmc.PasswordError. The caller must close the trial.
func (e *Engine) Try(ctx context.Context, k BMC) (*Trial, error) {
	sh, err := e.shard(k.Addr)
	t := &Trial{cfg: &e.cfg, addr: k.Addr}
	if err == nil {
		t.sock, err = e.ownSocket()
	}
	if err != nil {
		return nil, &bmc.PasswordError{Failure: bmc.LoginUnsent, Err: err}
	}
	if err := t.login(ctx, k.Login.Value()); err != nil {
		_ = t.sock.Close()
		return nil, err
	}

	sh.mu.Lock()
	sh.inbox = append(sh.inbox, request{rec: sh.recordLocked(k), accepted: true})
	sh.rouseLocked()
	return t, nil
}

// forgive ends the back-off of a login that a trial has proved. The BMC has reset its count for that user, too.
func (sh *shard) forgive(r *record) {
	if errors.Is(r.cause, rmcp.ErrLogin) {
		r.heldTill, r.cause = 0, nil
	}
	r.refusals, r.restTill, r.restCause = refusals{letIn: sh.now}, 0, nil
	for k := range r.siblings() {
		if k.Login.Value().User == r.Login.Value().User {
			k.spent = lockout.Budget{}
		}
	}
	sh.want(r, false) // so that an unused record is removed
}

func (t *Trial) login(ctx context.Context, who rmcp.Login) error {
	h, err := t.open(ctx, who)
	if err != nil {
		return &bmc.PasswordError{Failure: bmc.LoginUnsent, Err: err}
	}
	for err == nil && t.sess == nil {
		err = t.shake(ctx, h, t.cfg.patience()) // see sendHandshake for why RAKP is not sent again
	}

	switch {
	case err == nil:
		return nil
	case errors.Is(err, rmcp.ErrSuite): // this says nothing about the password
		return &bmc.PasswordError{Failure: bmc.LoginUnanswered, Err: fmt.Errorf("%w; set ipmi_cipher_suite to one that it can do", err)}
	case errors.Is(err, rmcp.ErrLogin):
		return &bmc.PasswordError{Failure: bmc.LoginRefused, Err: err}
	default:
		return &bmc.PasswordError{Failure: bmc.LoginUnanswered, Err: err}
	}
}

// open finds a cipher suite by Open Session, which names no user and so is no login.
func (t *Trial) open(ctx context.Context, who rmcp.Login) (h *rmcp.Handshake, err error) {
	suites := t.cfg.order()
	if fixed := fixedSuite(who); fixed != nil {
		suites = []*rmcp.Suite{fixed}
	}
	for _, s := range suites {
		h = &rmcp.Handshake{Suite: s, Login: who, Own: binary.LittleEndian.Uint32(randomBlock()) | 1, Console: [16]byte(randomBlock())}
		h.Begin(1)
		err = t.shake(ctx, h, t.cfg.Timeouts...)
		if err == nil {
			break
		}
	}
	return h, err
}

// shake sends the handshake's next message, once for each wait.
func (t *Trial) shake(ctx context.Context, h *rmcp.Handshake, waits ...time.Duration) error {
	err := t.exchange(ctx, waits, func() []byte { return h.Packet[:h.Size] }, func(_ []byte, head rmcp.Header) (err error) {
		if head.ID != 0 || head.Encrypted || head.Authentic {
			return rmcp.ErrIgnore
		}
		t.sess, err = h.Receive(head.Kind, head.Payload)
		return err
	})
	if errors.Is(err, errNoAnswer) {
		return fmt.Errorf("%w to %s", err, h.Phase)
	}
	return err
}

// GUID is the one that the BMC has shown in the login.
func (t *Trial) GUID() node.GUID { return GUIDOf(t.sess.GUID) }

// Ask sends a command that may be repeated, and returns the answer's data.
func (t *Trial) Ask(ctx context.Context, q rmcp.Request) ([]byte, error) {
	return t.command(ctx, q, t.cfg.Timeouts...)
}

// Tell sends a command once. The caller has just checked its permit.
func (t *Trial) Tell(ctx context.Context, q rmcp.Request) error {
	_, err := t.command(ctx, q, t.cfg.patience())
	return err
}

// Close ends the session, also if the caller's time is over.
func (t *Trial) Close() {
	q := rmcp.Request{NetFn: rmcp.NetApp, Cmd: rmcp.CmdCloseSession, Data: binary.LittleEndian.AppendUint32(nil, t.sess.BMC)}
	_, _ = t.command(context.Background(), q, closeRetry, closeWait) // otherwise the BMC drops it after a minute
	_ = t.sock.Close()
}

func (t *Trial) command(ctx context.Context, q rmcp.Request, waits ...time.Duration) (data []byte, _ error) {
	t.sess.RqSeq = (t.sess.RqSeq + 1) & 0x3f
	seal := func() []byte { return t.out[:t.sess.Seal(t.out[:], q.NetFn, q.Cmd, q.Data, randomBlock())] }
	err := t.exchange(ctx, waits, seal, func(packet []byte, head rmcp.Header) error {
		message, why := t.sess.Open(packet, head)
		p, ok := rmcp.ParseReply(message, true)
		isAnswer := p.NetFn == q.NetFn|1 && p.Cmd == q.Cmd && p.RqSeq == t.sess.RqSeq
		if why != rmcp.Accepted || !ok || !isAnswer {
			return rmcp.ErrIgnore
		}
		if p.Code != 0 {
			return rmcp.CodeError(p.Code)
		}
		data = append(data, p.Data...)
		return nil
	})
	return data, err
}

// exchange sends a packet before each wait, until take returns something other than rmcp.ErrIgnore for one from the BMC.
func (t *Trial) exchange(ctx context.Context, waits []time.Duration, packet func() []byte, take func([]byte, rmcp.Header) error) error {
	defer context.AfterFunc(ctx, func() { _ = t.sock.SetReadDeadline(time.Now()) })()
	for _, wait := range waits {
		_ = t.sock.SetReadDeadline(time.Now().Add(wait)) // a closed socket fails below
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if _, err := t.sock.WriteToUDPAddrPort(packet(), t.addr); err != nil {
			return err
		}
		if err := t.await(take); !errors.Is(err, os.ErrDeadlineExceeded) {
			return err
		}
	}
	return errNoAnswer
}

func (t *Trial) await(take func([]byte, rmcp.Header) error) error {
	for {
		n, from, err := t.sock.ReadFromUDPAddrPort(t.in[:])
		if err != nil {
			return err
		}
		head, why := rmcp.Parse(t.in[:n])
		if why != rmcp.Accepted || netip.AddrPortFrom(from.Addr().Unmap(), from.Port()) != t.addr {
			continue
		}
		if err := take(t.in[:n], head); !errors.Is(err, rmcp.ErrIgnore) {
			return err
		}
	}
}

func randomBlock() []byte {
	b := make([]byte, aes.BlockSize)
	_, _ = rand.Read(b) // never fails
	return b
}
