// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"bytes"
	"crypto/aes"
	"encoding/binary"
	"math/rand/v2"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// hostile is a BMC that opens sessions as it should and answers commands as its script says. Its power is off, always.
type hostile struct {
	script    script
	handshake func(h *hostile, kind byte, payload []byte) []byte // changes its handshake messages, nil = as they should be
	su        *rmcp.Suite
	own       uint32 // its session id
	remote    uint32 // the engine's
	nonce     []byte // the engine's
	tail      []byte // role and user name
	s         *rmcp.Session
	controls  int    // chassis control commands that came
	last      []byte // the last good answer, sealed
	rng       *rand.Rand
}

// script makes the packets that answer a command; the last one that is elsewhere comes from another port.
type script func(h *hostile, q seen) []forged

type forged struct {
	data      []byte
	elsewhere bool
}

func newHostile(s script) *hostile {
	return &hostile{script: s, rng: rand.New(rand.NewPCG(1, 2))}
}

var hostileNonce, hostileGUID = bytes.Repeat([]byte{0xab}, 16), bytes.Repeat([]byte{0xcd}, 16)

// take is one packet to the BMC and its answers.
func (h *hostile) take(packet []byte) []forged {
	head, why := rmcp.Parse(bytes.Clone(packet))
	if why != rmcp.Accepted {
		return nil
	}
	p, key := head.Payload, []byte("password")
	shake := func(kind byte, payload []byte) []forged {
		if h.handshake != nil {
			payload = h.handshake(h, kind, payload)
		}
		buf := make([]byte, rmcp.HeaderSize+len(payload))
		return []forged{{data: buf[:rmcp.Plain(buf, kind, payload)]}}
	}
	switch {
	case head.ID != 0:
		return h.command(packet)
	case head.Kind == rmcp.PayloadOpenRequest:
		if h.su = rmcp.Suites[17]; p[12] == 1 {
			h.su = rmcp.Suites[3]
		}
		if remote := binary.LittleEndian.Uint32(p[4:]); remote != h.remote { // else it is the same request, sent again
			h.remote, h.own = remote, h.own+0x4711
		}
		h.s = nil
		out := append([]byte{p[0], 0, 4, 0}, word(h.remote)...)
		out = append(out, word(h.own)...)
		return shake(rmcp.PayloadOpenResponse, append(out, p[8:32]...))
	case head.Kind == rmcp.PayloadRAKP1:
		h.nonce = bytes.Clone(p[8:24])
		h.tail = append([]byte{p[24]}, p[27:]...)
		mac := authCode(h.su, key, word(h.remote), word(h.own), h.nonce, hostileNonce, hostileGUID, h.tail)
		out := append([]byte{p[0], 0, 0, 0}, word(h.remote)...)
		return shake(rmcp.PayloadRAKP2, append(append(append(out, hostileNonce...), hostileGUID...), mac...))
	case head.Kind == rmcp.PayloadRAKP3:
		k := authCode(h.su, key, h.nonce, hostileNonce, h.tail)
		h.s = rmcp.NewSession(h.su, k, h.own, h.remote)
		out := append([]byte{p[0], 0, 0, 0}, word(h.remote)...)
		return shake(rmcp.PayloadRAKP4, append(out, authCode(h.su, k, h.nonce, word(h.own), hostileGUID)[:h.su.ICV]...))
	}
	return nil
}

func (h *hostile) command(packet []byte) []forged {
	packet = bytes.Clone(packet)
	head, _ := rmcp.Parse(packet)
	if h.s == nil || head.ID != h.own {
		return nil
	}
	m, why := h.s.Open(packet, head)
	if why != rmcp.Accepted {
		return nil
	}
	q := seen{netfn: m[1] >> 2, cmd: m[5], rqSeq: m[4] >> 2, seq: head.Seq, data: m[6 : len(m)-1]}
	if q.cmd == rmcp.CmdCloseSession || q.cmd == rmcp.CmdSetPrivilege {
		return []forged{{data: seal(h.s, message(q, 0))}}
	}
	if q.netfn == rmcp.NetChassis && q.cmd == rmcp.CmdChassisControl {
		h.controls++
	}
	return h.script(h, q)
}

// message is the answer to a command.
func message(q seen, code byte, data ...byte) []byte {
	m := []byte{rmcp.ConsoleAddress, (q.netfn | 1) << 2, 0, rmcp.BMCAddress, q.rqSeq << 2, q.cmd, code}
	m[2] = rmcp.Checksum(m[:2])
	m = append(m, data...)
	return append(m, rmcp.Checksum(m[3:]))
}

// seal encrypts and signs any message as it should be.
func seal(s *rmcp.Session, m []byte) []byte {
	buf := make([]byte, rmcp.MaxPacket)
	n := copy(buf[rmcp.HeaderSize+aes.BlockSize:], m)
	return buf[:s.Protect(buf, n, sik[:aes.BlockSize])]
}

// signed puts any payload as it is behind a header with these flags, with a right AuthCode.
func signed(s *rmcp.Session, flags byte, payload []byte) []byte {
	buf := make([]byte, rmcp.MaxPacket)
	return buf[:s.Frame(buf, flags, copy(buf[rmcp.HeaderSize:], payload))]
}

// renumber puts session and sequence into a packet that was made outside of a session.
func renumber(b []byte, id, seq uint32) {
	copy(b[6:], word(id))
	copy(b[10:], word(seq))
}

// lie and truth are the answers "on" and "off" to Get Chassis Status: a driver that believes the lie fails the test.
func lie(q seen) []byte   { return message(q, 0, 0x01, 0, 0, 0) }
func truth(q seen) []byte { return message(q, 0, 0x00, 0, 0, 0) }

func each(packets ...[]byte) []forged {
	var out []forged
	for _, p := range packets {
		out = append(out, forged{data: p})
	}
	return out
}

// badPadding encrypts a message with a wrong confidentiality pad.
func badPadding(h *hostile, m []byte, pad func([]byte)) []byte {
	return frame(h, rmcp.PayloadIPMI, m, pad)
}

// frame encrypts and signs a message as a payload of any type; pad fills what is behind it.
func frame(h *hostile, kind byte, m []byte, pad func([]byte)) []byte {
	text := append(bytes.Clone(m), make([]byte, aes.BlockSize-len(m)%aes.BlockSize)...)
	pad(text)
	block, _ := aes.NewCipher(authCode(h.su, sik, bytes.Repeat([]byte{2}, 20))[:16])
	prev := bytes.Clone(sik[:aes.BlockSize])
	out := bytes.Clone(prev)
	for off := 0; off < len(text); off += aes.BlockSize {
		x := make([]byte, aes.BlockSize)
		for i := range x {
			x[i] = text[off+i] ^ prev[i]
		}
		block.Encrypt(x, x)
		out, prev = append(out, x...), x
	}
	return signed(h.s, kind|rmcp.FlagEncrypted|rmcp.FlagAuthentic, out)
}

// forgeries are IPMI 1.5 replies outside a session, one for each rqSeq: one of them fits.
func forgeries(q seen) []forged {
	var out []forged
	for seq := range byte(64) {
		q.rqSeq = seq
		m := lie(q)
		out = append(out, forged{data: append([]byte{6, 0, 0xff, 7, 0, 0, 0, 0, 0, 0, 0, 0, 0, byte(len(m))}, m...)})
	}
	return out
}

// misdeeds are the scripts, the reasons that must be counted, and whether the right answer comes in the end.
var misdeeds = []struct {
	name   string
	script script
	why    []rmcp.Reason
	right  bool
}{
	{"garbage", func(h *hostile, _ seen) (out []forged) {
		for range 50 {
			p := make([]byte, h.rng.IntN(200))
			for i := range p {
				p[i] = byte(h.rng.Uint32())
			}
			out = append(out, forged{data: p})
		}
		return out
	}, []rmcp.Reason{rmcp.DropShort, rmcp.DropRMCP}, false},
	{"garbage in a right frame", func(h *hostile, q seen) (out []forged) {
		good := seal(h.s, lie(q))
		for range 50 {
			p := bytes.Clone(good)
			for i := range p[rmcp.HeaderSize : rmcp.HeaderSize+2*aes.BlockSize] {
				p[rmcp.HeaderSize+i] = byte(h.rng.Uint32())
			}
			out = append(out, forged{data: p})
		}
		return out
	}, []rmcp.Reason{rmcp.DropAuth}, false},
	{"truncated", func(h *hostile, q seen) (out []forged) {
		good := seal(h.s, lie(q))
		for n := range good {
			out = append(out, forged{data: good[:n]})
		}
		return out
	}, []rmcp.Reason{rmcp.DropShort}, false},
	{"oversized", func(h *hostile, q seen) []forged {
		good := seal(h.s, lie(q))
		full := bytes.Clone(good)
		binary.LittleEndian.PutUint16(full[14:], 0xffff)
		return each(append(good, make([]byte, 1024)...), append(full, make([]byte, 60000)...), append(bytes.Clone(full), make([]byte, rmcp.MaxPacket-len(full))...))
	}, []rmcp.Reason{rmcp.DropLong}, false},
	{"encrypted flag on 0, 16 and 21 bytes", func(h *hostile, _ seen) (out []forged) {
		for _, n := range []int{0, 16, 21} {
			out = append(out, each(signed(h.s, rmcp.FlagEncrypted|rmcp.FlagAuthentic, make([]byte, n)))...)
		}
		return out
	}, []rmcp.Reason{rmcp.DropCipher}, false},
	{"encrypted flag on 0, 16 and 21 bytes, unsigned", func(h *hostile, _ seen) (out []forged) {
		for _, n := range []int{0, 16, 21} {
			for _, id := range []uint32{0, h.remote} {
				buf := make([]byte, rmcp.HeaderSize+n)
				rmcp.Plain(buf, rmcp.FlagEncrypted, make([]byte, n))
				renumber(buf, id, 1)
				out = append(out, forged{data: buf})
			}
		}
		return out
	}, []rmcp.Reason{rmcp.DropPlain, rmcp.DropType}, false},
	{"bad padding", func(h *hostile, q seen) []forged {
		m := lie(q)
		return each(
			badPadding(h, m, func(b []byte) { b[len(b)-1] = 0xff }),
			badPadding(h, m, func(b []byte) { b[len(b)-1] = 17 }),
		)
	}, []rmcp.Reason{rmcp.DropCipher}, false},
	{"not encrypted", func(h *hostile, q seen) []forged {
		bare := make([]byte, rmcp.MaxPacket)
		n := rmcp.Plain(bare, rmcp.PayloadIPMI, lie(q))
		renumber(bare, h.remote, 9)
		return each(signed(h.s, rmcp.PayloadIPMI|rmcp.FlagAuthentic, lie(q)), bare[:n])
	}, []rmcp.Reason{rmcp.DropPlain}, false},
	{"replies of another session", func(h *hostile, q seen) []forged {
		other := rmcp.NewSession(h.su, []byte("the keys of another session"), h.own, h.remote)
		stranger := rmcp.NewSession(h.su, sik, h.own, h.remote^0x7ff00000)
		return each(seal(other, lie(q)), seal(stranger, lie(q)))
	}, []rmcp.Reason{rmcp.DropAuth, rmcp.DropSession}, false},
	{"from another port", func(h *hostile, q seen) []forged {
		return []forged{{data: seal(h.s, lie(q)), elsewhere: true}}
	}, []rmcp.Reason{rmcp.DropSource}, false},
	{"forged IPMI 1.5", func(_ *hostile, q seen) []forged { return forgeries(q) }, []rmcp.Reason{rmcp.DropVersion}, false},
	{"RMCP+ outside of the session", func(_ *hostile, q seen) []forged {
		buf := make([]byte, rmcp.MaxPacket)
		return each(buf[:rmcp.Plain(buf, rmcp.PayloadIPMI, lie(q))])
	}, []rmcp.Reason{rmcp.DropType}, false},
	{"payloads nobody asked for", func(h *hostile, q seen) (out []forged) {
		for kind := byte(1); kind < 64; kind++ {
			m := lie(q)
			out = append(out, each(frame(h, kind, m, func(b []byte) {
				for i := range b[len(m):] {
					b[len(m)+i] = byte(i + 1)
				}
				b[len(b)-1] = byte(len(b) - len(m) - 1)
			}))...)
		}
		return out
	}, []rmcp.Reason{rmcp.DropType}, false},
	{"malformed messages", func(h *hostile, q seen) (out []forged) {
		good := lie(q)
		for n := range 8 {
			out = append(out, each(seal(h.s, good[:n]))...)
		}
		for _, i := range []int{0, 3} { // addresses; the AuthCode proves the rest
			bad := bytes.Clone(good)
			bad[i]++
			out = append(out, each(seal(h.s, bad))...)
		}
		return out
	}, []rmcp.Reason{rmcp.DropMessage}, false},
	{"answers to other commands", func(h *hostile, q seen) []forged {
		seq, cmd, fn := q, q, q
		seq.rqSeq = (q.rqSeq + 1) & 0x3f
		cmd.cmd, fn.netfn = q.cmd+1, q.netfn+2
		return each(seal(h.s, lie(seq)), seal(h.s, lie(cmd)), seal(h.s, lie(fn)))
	}, []rmcp.Reason{rmcp.DropLate}, false},
	{"handshake messages", func(h *hostile, _ seen) (out []forged) {
		for kind := byte(rmcp.PayloadOpenRequest); kind <= rmcp.PayloadRAKP4; kind++ {
			for _, status := range []byte{0, 1, 2, 0x0d} {
				buf := make([]byte, rmcp.MaxPacket)
				out = append(out, each(buf[:rmcp.Plain(buf, kind, append([]byte{1, status, 0, 0}, append(word(h.remote), make([]byte, 80)...)...))])...)
			}
		}
		return out
	}, []rmcp.Reason{rmcp.DropHandshake, rmcp.DropType}, false},
	{"late duplicates", func(h *hostile, q seen) []forged {
		before := q
		before.rqSeq = (q.rqSeq - 1) & 0x3f
		return each(h.last, seal(h.s, lie(before)), h.keep(seal(h.s, truth(q))), seal(h.s, lie(q)), seal(h.s, lie(q)))
	}, []rmcp.Reason{rmcp.DropReplay, rmcp.DropLate}, true},
	{"a flood", func(h *hostile, q seen) (out []forged) {
		other := rmcp.NewSession(h.su, sik, h.own, h.remote)
		forged := forgeries(q)
		for range 8 {
			out = append(out, forged...)
			for range 64 {
				out = append(out, each(seal(other, lie(q)))...)
			}
		}
		return append(out, each(seal(h.s, truth(q)))...)
	}, []rmcp.Reason{rmcp.DropVersion, rmcp.DropAuth}, true},
}

// keep remembers a packet for the next command and returns a copy.
func (h *hostile) keep(p []byte) []byte {
	h.last = bytes.Clone(p)
	return p
}

// 50 healthy BMCs and a hostile one in one shard, a poll a second for a minute, with a clock of its own: the healthy ones are read
// as often as they would be alone, and no forged response is accepted.
func TestHostileBMCSpoilsOnlyItself(t *testing.T) {
	alone, _, _ := sweeps(t, nil)
	for _, m := range misdeeds {
		t.Run(m.name, func(t *testing.T) {
			t.Parallel()
			beside, liar, b := sweeps(t, newHostile(m.script))
			for i := range alone {
				if alone[i] != beside[i] || alone[i] != rounds {
					t.Errorf("healthy BMC %d was read %d times, alone %d times: wanted %d", i, beside[i], alone[i], rounds)
				}
			}
			for _, why := range m.why {
				if b.drops(why) == 0 {
					t.Errorf("nothing was counted as %q: %v", why, counted(b))
				}
			}
			if b.sh.inflight != 0 {
				t.Errorf("%d in flight in the end: wanted none", b.sh.inflight)
			}
			liar.check(t, m.right)
		})
	}
}

const rounds, healthy = 60, 50

func counted(b *table) map[string]uint64 {
	out := map[string]uint64{}
	for r := range rmcp.ReasonCount {
		if n := b.drops(r); n > 0 {
			out[r.String()] = n
		}
	}
	return out
}

// A forged success is no success: a command to a hostile BMC ends as one that may have been executed.
func TestHostileBMCIsNotBelievedAnEffect(t *testing.T) {
	for _, m := range misdeeds {
		for _, a := range []bmc.Action{bmc.Off, bmc.Reset} {
			t.Run(string(a)+", "+m.name, func(t *testing.T) {
				b := onTable(t, nil)
				h, p := newHostile(m.script), b.peer(1)
				b.sh.forget(p.r)
				c := p.mutate(a, bmctest.Permit{})
				for range 600 {
					b.exchange(h, p.r)
					b.advance(1e8)
				}
				select {
				case o := <-c.done:
					if m.right != (o.err == nil) || m.right == o.unknown {
						t.Errorf("the outcome is %+v: wanted success %v, else an unknown one", o, m.right)
					}
				default:
					t.Error("the command never ended")
				}
				if want := 1; a == bmc.Reset && h.controls != want { // S12
					t.Errorf("chassis reset came %d times: wanted %d", h.controls, want)
				}
			})
		}
	}
}

// exchange lets a hostile BMC take and answer what was sent to it, until it has nothing more to say.
func (b *table) exchange(h *hostile, r *record) {
	for more := true; more; {
		sent := b.wire.sent
		b.wire.sent, more = nil, false
		for _, d := range sent {
			if d.to != r.Addr {
				b.wire.sent = append(b.wire.sent, d)
				continue
			}
			for _, f := range h.take(d.data) {
				from := r.Addr
				if f.elsewhere {
					from = netip.AddrPortFrom(from.Addr(), 9)
				}
				b.sh.packet(bytes.Clone(f.data[:min(len(f.data), rmcp.MaxPacket)]), from) // as much as the socket has room for
				more = true
			}
		}
		b.sh.pump()
	}
}

// sweeps polls healthy BMCs once a virtual second, with a hostile one unless h is nil, and counts the readings of each.
func sweeps(t *testing.T, h *hostile) (good []int, liar *verdict, b *table) {
	b = onTable(t, func(c *Config) { c.Window, c.Handshakes = healthy+1, 0 })
	peers := make([]*peer, healthy)
	for i := range peers {
		peers[i] = b.peer(byte(i + 1))
	}
	place := b.peer(200).r
	b.sh.forget(place)
	good, liar = make([]int, healthy), &verdict{}
	for range rounds {
		var sinks []*one
		for _, p := range peers {
			sinks = append(sinks, p.poll())
		}
		if h != nil && place.asking == nil && place.polls == nil {
			b.sh.request(&request{rec: place, sink: liar})
			b.sh.pump()
		}
		for range 10 { // of 100 ms
			for i, p := range peers {
				for _, q := range p.took() {
					p.deliver(p.answer(q, 0, byte(i&1)))
				}
			}
			if h != nil {
				b.exchange(h, place)
			}
			b.advance(1e8)
		}
		for i, s := range sinks {
			if want := [...]node.PowerState{node.PowerOff, node.PowerOn}[i&1]; s.n == 1 && s.state == want {
				good[i]++
			}
		}
	}
	b.advance(60e9) // let pending retries end
	return good, liar, b
}

// verdict is a sink that records the hostile BMC's results.
type verdict struct {
	mu             sync.Mutex
	on, off, other int
	errs           []error
	next           chan struct{} // gets one for each answer if it is not nil
}

func (v *verdict) PowerPolled(s node.PowerState, err error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	switch {
	case err != nil:
		v.errs = append(v.errs, err)
	case s == node.PowerOff:
		v.off++
	case s == node.PowerOn:
		v.on++
	default:
		v.other++
	}
	if v.next != nil {
		v.next <- struct{}{}
	}
}

// check expects only errors for that node, or only true readings.
func (v *verdict) check(t *testing.T, right bool) {
	t.Helper()
	v.mu.Lock()
	defer v.mu.Unlock()
	switch {
	case v.on > 0 || v.other > 0:
		t.Errorf("a lie was believed: %d times on, %d times another state", v.on, v.other)
	case right && (v.off == 0 || len(v.errs) > 0):
		t.Errorf("the right answer came, but %d readings, errors %v", v.off, v.errs)
	case !right && (v.off > 0 || len(v.errs) == 0):
		t.Errorf("%d readings and %d errors: wanted errors alone", v.off, len(v.errs))
	}
	for _, err := range v.errs {
		var failed *bmc.Error
		if !asBMC(err, &failed) || failed.Auth || !strings.Contains(err.Error(), "not believed") {
			t.Errorf("the error is %v: wanted one that speaks of packets that were not believed", err)
		}
	}
}

// The same BMCs over real sockets.
func TestHostileBMCOverUDP(t *testing.T) {
	slow.Test(t, "it waits for real packets")
	for _, m := range misdeeds {
		t.Run(m.name, func(t *testing.T) {
			t.Parallel()
			f := fleet(t, func(c *sim.Config) { c.BMCs = healthy })
			cfg := quick()
			cfg.Shards = 1 // all through one socket
			cfg.Timeouts = []time.Duration{100 * time.Millisecond, 300 * time.Millisecond, 600 * time.Millisecond}
			e := started(t, cfg)
			liar := &verdict{next: make(chan struct{}, 1)}
			h := prepare(t, e, at(serve(t, newHostile(m.script))))
			all := handles(t, e, f)
			const times = 10
			h.Poll(liar)
			for n, late := 0, 0; n < times; n++ {
				if c := sweep(t, all); c.failed.Load() != 0 { // a busy machine may stand still for a second; a liar that harms others always does
					if late++; late > 2 {
						t.Fatalf("%d of %d healthy BMCs failed, in the third sweep of %d", c.failed.Load(), healthy, n+1)
					}
					n--
				}
				select {
				case <-liar.next:
					h.Poll(liar)
				default:
				}
			}
			<-liar.next
			for i := range healthy {
				if n := f.BMC(i).Polls(); n < times {
					t.Errorf("healthy BMC %d was read %d times: wanted %d", i, n, times)
				}
			}
			for _, why := range m.why {
				// Some lies follow the true answer.
				testwait.Until(t, "a drop as "+why.String(), func() bool { return e.Stats().Drops[why.String()] > 0 })
			}
			liar.check(t, m.right)
		})
	}
}

// A BMC that floods the socket blocks no other BMC: their lost packets are retried.
func TestFloodOverUDP(t *testing.T) {
	slow.Test(t, "it takes seconds of CPU")
	const times, flood = 10, 100_000
	f := fleet(t, func(c *sim.Config) { c.BMCs = healthy })
	cfg := patient()
	cfg.Shards = 1
	e := started(t, cfg)
	all := handles(t, e, f)
	sweep(t, all)
	l := listenUDP(t)
	liar := &verdict{}
	prepare(t, e, at(netip.MustParseAddrPort(l.LocalAddr().String()))).Poll(liar)
	_, to, err := l.ReadFromUDPAddrPort(make([]byte, 2048))
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		packet := forgeries(seen{cmd: rmcp.CmdChassisStatus})[1].data
		for range flood {
			_, _ = l.WriteToUDPAddrPort(packet, to)
		}
	}()
	for n := 0; n < times; {
		select {
		case <-done:
			n++ // the last ones without the flood
		default:
		}
		if c := sweep(t, all); c.failed.Load() != 0 {
			t.Fatalf("%d of %d healthy BMCs failed", c.failed.Load(), healthy)
		}
	}
	if n := e.Stats().Drops[rmcp.DropVersion.String()]; n < flood/100 {
		t.Errorf("%d of %d packets of the flood were counted", n, flood)
	}
	t.Logf("%d readings beside %d packets, %d sent again", e.Stats().Polls, e.Stats().Drops[rmcp.DropVersion.String()], e.Stats().Retransmits)
}

// serve puts a hostile BMC on a port.
func serve(t *testing.T, h *hostile) netip.AddrPort {
	t.Helper()
	l, other := listenUDP(t), listenUDP(t)
	done := make(chan struct{})
	go func() {
		defer close(done)
		b := make([]byte, 2048)
		for {
			n, from, err := l.ReadFromUDPAddrPort(b)
			if err != nil {
				return
			}
			for _, f := range h.take(b[:n]) {
				c := l
				if f.elsewhere {
					c = other
				}
				_, _ = c.WriteToUDPAddrPort(f.data, from)
			}
		}
	}()
	t.Cleanup(func() {
		_ = l.Close()
		<-done
	})
	return netip.MustParseAddrPort(l.LocalAddr().String())
}

func listenUDP(t *testing.T) *net.UDPConn {
	t.Helper()
	c, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}
