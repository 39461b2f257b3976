// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"runtime"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/internal/sched/fair"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/state"
)

// Calls between members. A frame has its length (4 bytes), a correlation id (8), the call type (1) and the body.
const (
	callRead   = 2 // a testimony, or nothing; answered with an encoded outcome whose rev is the read index
	callStatus = 3 // nothing, or a waitingReport; answered with a MemberStatus in JSON
	callEvict  = 4 // the name of a member; answered with an encoded outcome
	callRefuse = 5 // why a new member is refused; answered with nothing
	callRaise  = 6 // a cluster version, in one byte; answered with an encoded outcome whose rev has it
	callRuling = 7 // a ruling in JSON; answered with nothing
	callTerm   = 8 // nothing; answered with a testimony (witness.go)

	callDiverged = 9  // the MemberStatus of a member that ends because of the leader's log; answered with nothing
	callCarry    = 10 // the name of a member and a packet for it; answered with nothing (carrier.go)

	callIntroduce = 11 // an introduction; answered with one (introduce.go)

	callProposeInLine = 16 // a fair.Line and an entry; answered with an encoded outcome
)

const (
	maxFrame = state.MaxEntry + 64<<10
	frameTop = 4 + 8 + 1
)

// Codes of an encoded outcome.
const (
	codeOK        = 0
	codeConflict  = 1
	codeNotUnique = 2
	codeNotLeader = 3 // certainly not written
	codeUnknown   = 4
	codeOther     = 5 // as is every code that this version does not know
)

// refusals are errors for which an entry certainly was not written, and never will be.
var refusals = map[byte]error{6: persistence.ErrUnreadable, 7: persistence.ErrNoCondition, 8: persistence.ErrTooBig, 9: ErrNoMember, 10: persistence.ErrVersionTooLow}

// refusal is one of refusals, with the peer's error text.
type refusal struct {
	text string
	err  error
}

func (r *refusal) Error() string { return r.text }
func (r *refusal) Unwrap() error { return r.err }

var (
	errNotLeader = errors.New("the asked member does not lead the log")
	errLost      = errors.New("the connection to the log's leader broke")
)

func encodeOutcome(rev node.Rev, err error) []byte {
	if err == nil {
		return binary.AppendUvarint([]byte{codeOK}, uint64(rev))
	}
	var conflict *persistence.Conflict
	var taken *persistence.NotUnique
	for code, refused := range refusals {
		if errors.Is(err, refused) {
			return state.AppendString([]byte{code}, err.Error())
		}
	}
	switch {
	case errors.As(err, &conflict):
		b := binary.AppendUvarint([]byte{codeConflict}, uint64(conflict.Cur.Rev))
		return state.AppendKey(b, conflict.Cur.Key)
	case errors.As(err, &taken):
		return state.AppendKey(state.AppendString([]byte{codeNotUnique}, taken.Uniq), taken.Holder)
	case errors.Is(err, errNotLeader), errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress), errors.Is(err, persistence.ErrNoQuorum):
		return state.AppendString([]byte{codeNotLeader}, err.Error())
	case errors.Is(err, persistence.ErrUnknown), errors.Is(err, raft.ErrLeadershipLost), errors.Is(err, raft.ErrRaftShutdown):
		return state.AppendString([]byte{codeUnknown}, err.Error())
	default:
		return state.AppendString([]byte{codeOther}, err.Error())
	}
}

// decodeOutcome decodes an encoded outcome.
func decodeOutcome(b []byte) (node.Rev, error) {
	if len(b) == 0 {
		return 0, errLost
	}
	r := &state.Reader{Rest: b[1:]}
	switch b[0] {
	case codeOK:
		return node.Rev(r.Uvarint()), nil
	case codeConflict:
		rev := node.Rev(r.Uvarint())
		return 0, &persistence.Conflict{Cur: persistence.Record{Rev: rev, Key: r.Key()}}
	case codeNotUnique:
		uniq := r.String()
		return 0, &persistence.NotUnique{Uniq: uniq, Holder: r.Key()}
	case codeNotLeader:
		return 0, errNotLeader
	case codeUnknown:
		return 0, fmt.Errorf("%w: %s", errLost, r.String())
	default:
		if refused := refusals[b[0]]; refused != nil {
			return 0, &refusal{r.String(), refused}
		}
		return 0, errors.New(r.String())
	}
}

func frame(corr uint64, kind byte, body []byte) []byte {
	b := make([]byte, 0, frameTop+len(body))
	b = binary.BigEndian.AppendUint32(b, uint32(8+1+len(body)))
	b = binary.BigEndian.AppendUint64(b, corr)
	b = append(b, kind)
	return append(b, body...)
}

// frames reads a connection until it breaks. body is valid during fn only.
func frames(c net.Conn, fn func(corr uint64, kind byte, body []byte)) error {
	in := bufio.NewReaderSize(c, 64<<10)
	var buf []byte
	for {
		var top [4]byte
		if _, err := io.ReadFull(in, top[:]); err != nil {
			return err
		}
		n := int(binary.BigEndian.Uint32(top[:]))
		tooLarge := n > maxFrame && !carries(in, n)
		if n < 9 || tooLarge {
			return fmt.Errorf("a frame of %d bytes", n)
		}
		if cap(buf) < n {
			buf = make([]byte, n)
		}
		buf = buf[:n]
		if _, err := io.ReadFull(in, buf); err != nil {
			return err
		}
		fn(binary.BigEndian.Uint64(buf), buf[8], buf[9:])
	}
}

// carries reports whether the frame of n bytes that in begins with holds a packet, which may be larger than any entry.
func carries(in *bufio.Reader, n int) bool {
	if n > maxCarried {
		return false
	}
	top, err := in.Peek(9)
	return err == nil && top[8] == callCarry
}

// pump writes frames, batching all queued ones into one flush.
func pump(c net.Conn, out <-chan []byte, done <-chan struct{}) {
	w := bufio.NewWriterSize(c, 64<<10)
	for {
		select {
		case b := <-out:
			if _, err := w.Write(b); err != nil {
				return
			}
		case <-done:
			return
		}
		if len(out) == 0 {
			runtime.Gosched() // senders that are ready to run share this write
		}
		if len(out) == 0 {
			if err := w.Flush(); err != nil {
				return
			}
		}
	}
}

// serve answers the calls of a connection.
func (p *port) serve(c net.Conn) {
	if !p.hold(c) {
		_ = c.Close()
		return
	}
	defer p.drop(c)
	out, done := make(chan []byte, 4*groupSize), make(chan struct{})
	var writing sync.WaitGroup
	writing.Go(func() { pump(c, out, done); _ = c.Close() })
	defer writing.Wait()
	defer close(done)
	reply := func(corr uint64, body []byte) {
		select {
		case out <- frame(corr, 0, body):
		case <-done:
		}
	}
	_ = frames(c, func(corr uint64, kind byte, body []byte) {
		switch kind {
		case callProposeInLine:
			line, entry := fair.CutLine(body)
			data := append([]byte(nil), entry...)
			e, err := p.s.Codec.Read(data)
			if err != nil {
				reply(corr, encodeOutcome(0, err))
				return
			}
			pr := &proposal{data: data, line: line, born: time.Now(), foreign: true, done: p.s.Remember(e, func(rev node.Rev, err error) {
				select {
				case out <- frame(corr, 0, encodeOutcome(rev, err)):
				default: // the peer does not read its responses: the committer must not wait for it
					_ = c.Close()
				}
			})}
			if p.s.committer == nil || !p.s.leading() || p.s.committer.add(pr) != nil { // see refuseForeign
				p.s.Discard(e)
				reply(corr, encodeOutcome(0, errNotLeader))
			}
		case callTerm:
			reply(corr, p.s.testimony())
		case callRead:
			if rev, ok := p.s.witnessedIndex(body); ok {
				reply(corr, encodeOutcome(rev, nil))
				return
			}
			p.s.background.Go(func() {
				rev, err := p.s.leaderRounds.join(p.s.life)
				reply(corr, encodeOutcome(rev, err))
			})
		case callStatus:
			p.s.Members.noteWaiter(body)
			b, _ := json.Marshal(p.s.Members.status()) // of plain fields
			reply(corr, b)
		case callRefuse:
			if why := string(body); (p.s.open.Load() || p.s.Members.isMember()) && p.s.logged.due(why) {
				p.s.log.Error("the log's leader refuses this conductor", "reason", why)
			}
			select {
			case p.s.Members.refused <- string(body):
			default:
			}
			reply(corr, nil)
		case callRaise:
			wanted := bytes.Clone(body)
			p.s.background.Go(func() { reply(corr, encodeOutcome(p.s.Versions.answer(wanted))) })
		case callRuling:
			var r ruling
			if json.Unmarshal(body, &r) == nil {
				p.s.background.Go(func() { p.s.repairs.obey(r); reply(corr, nil) })
			}
		case callCarry:
			p.carrier.arrive(body)
			reply(corr, nil)
		case callIntroduce:
			reply(corr, p.s.cfg.Net.introduced(body))
		case callDiverged:
			var st MemberStatus
			if json.Unmarshal(body, &st) == nil {
				p.s.background.Go(func() {
					p.s.Members.refuseDiverged(p.s.life, st)
					reply(corr, nil)
				})
			}
		case callEvict:
			name := string(body)
			p.s.background.Go(func() { reply(corr, encodeOutcome(0, p.s.Members.evictHere(name))) })
		}
	})
}
