// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"fmt"
	"maps"
	"math/rand"
	"slices"
	"strings"
	"time"

	"ferrite/internal/netutil/udpbatch"
)

// Fault is a way in which a BMC misbehaves; "" = it is healthy.
type Fault string

// Faults, each seen in the field. Fault.Does describes them.
const (
	Slow        Fault = "slow"
	Lossy       Fault = "lossy"
	Duplicate   Fault = "duplicate"
	Late        Fault = "late"
	Reordered   Fault = "reordered"
	Full        Fault = "full"
	Lockout     Fault = "lockout"
	Padding     Fault = "padding" // IPMI 13.29 wants 1
	Garbage     Fault = "garbage"
	Truncated   Fault = "truncated"
	SoftOffLag  Fault = "soft-off-lag"
	NoShutdown  Fault = "no-shutdown"
	ForgetsBoot Fault = "forgets-boot"
	KeepsBoot   Fault = "keeps-boot"

	// BMCs that fail in one sensor, record or event, and BIOSes that want more than boot flags.
	BusySensor      Fault = "busy-sensor"
	SilentSensor    Fault = "silent-sensor"
	LostRecord      Fault = "lost-record"
	StuckRecord     Fault = "stuck-record"
	ZeroEvent       Fault = "zero-event"
	RingLog         Fault = "ring-log"
	MixedSensors    Fault = "mixed-sensors"
	AdminOnly       Fault = "admin-only"
	BootAcknowledge Fault = "boot-acknowledge"
	BootFlagsOnly   Fault = "boot-flags-only"
	ShortLight      Fault = "short-light"

	// BMCs that refuse or delay a login in a non-standard way.
	SlowLogin        Fault = "slow-login"
	OpenBMC          Fault = "openbmc"
	Suite17Role      Fault = "suite17-0a"
	Suite17Parameter Fault = "suite17-12"
	Suite17Full      Fault = "suite17-01"
	Suite17Empty     Fault = "suite17-empty"
	Suite17User      Fault = "suite17-user"
	Password16       Fault = "password16"
	MuteLogin        Fault = "mute-login"
	OperatorOnly     Fault = "operator-only"
	NoCapabilities   Fault = "no-capabilities"
	MuteCapabilities Fault = "mute-capabilities"
	Pyghmi           Fault = "pyghmi"

	// BMCs that send non-standard packets inside a session; Padding is one, too.
	Checksums Fault = "checksums"
	Gaps      Fault = "gaps"
	NoGoodbye Fault = "no-goodbye"

	// BMCs that answer power commands, and status queries after them, oddly.
	StatusErrors Fault = "status-errors"
	StrictOff    Fault = "strict-off"
	LateOn       Fault = "late-on"
	DeafOn       Fault = "deaf-on"
	Vague        Fault = "vague"
	Away         Fault = "away"

	// BMCs that open sessions in a non-standard way, as FreeIPMI's workarounds of these names describe them.
	Supermicro20 Fault = "supermicro20"
	Sun20        Fault = "sun20"
	Intel20      Fault = "intel20"
)

// faults describes each fault for "ferrite sim --help".
var faults = []struct {
	name Fault
	does string
}{
	{Slow, "answers after 1 to 3 s"},
	{Lossy, "loses 30 % of the datagrams, each way"},
	{Duplicate, "sends every reply twice"},
	{Late, "sends every reply once more 2 s later"},
	{Reordered, "holds every other reply back for up to 100 ms, so that the next one passes it"},
	{Full, "has no free session slot"},
	{Lockout, "refuses all logins for a minute after three wrong names or passwords"},
	{Padding, "counts the bytes of the confidentiality pad from 0 instead of 1"},
	{Garbage, "answers with random bytes every other time"},
	{Truncated, "cuts every other reply short"},
	{SoftOffLag, "reports power on for 3 s after soft off"},
	{NoShutdown, "is in a machine whose system ignores soft off"},
	{ForgetsBoot, "accepts boot flags and forgets them"},
	{KeepsBoot, "keeps a boot device that was set for one boot"},
	{BusySensor, "always reports one sensor as busy (C0h)"},
	{SilentSensor, "never answers a request for one of its sensors"},
	{LostRecord, "reports one sensor record as absent (CBh) or out of range (C9h)"},
	{StuckRecord, "times out (C3h) on its last sensor record"},
	{ZeroEvent, "returns 0000h as the next ID after the last event, and sometimes after others"},
	{RingLog, "marks its log's first event as the last"},
	{MixedSensors, "is an HP whose sensors report both states and a number"},
	{AdminOnly, "shows sensors and events only to administrators"},
	{BootAcknowledge, "is in a machine that ignores boot flags until boot info acknowledge is written"},
	{BootFlagsOnly, "refuses all boot options (80h) but the boot flags themselves"},
	{ShortLight, "cannot keep the identify light on indefinitely"},
	{SlowLogin, "answers each message of a login after up to 5 s"},
	{OpenBMC, "refuses logins without naming the session, and pads answers with a whole block, as OpenBMC does"},
	{Suite17Role, "refuses cipher suite 17 with status 0x0a, unauthorized role"},
	{Suite17Parameter, "refuses cipher suite 17 with status 0x12, illegal parameter"},
	{Suite17Full, "refuses cipher suite 17 with status 0x01, as if it had no free session slot"},
	{Suite17Empty, "accepts cipher suite 17 but sends no authentication code"},
	{Suite17User, "grants at most USER with cipher suite 17"},
	{Suite17Only, "refuses cipher suite 3 with status 0x01, as if it had no free session slot"},
	{OperatorRole, "refuses a login above OPERATOR as an invalid role or an unknown name"},
	{Password16, "keeps 16 bytes of a password only"},
	{MuteLogin, "counts an unknown user's login and does not answer it"},
	{OperatorOnly, "accepts an administrator's login, then grants at most OPERATOR"},
	{NoCapabilities, "refuses Get Channel Authentication Capabilities"},
	{MuteCapabilities, "ignores Get Channel Authentication Capabilities"},
	{Pyghmi, "has one session for each source port, and cannot say who holds its console, as in VirtualBMC"},
	{Checksums, "sends wrong checksums inside a session"},
	{Gaps, "leaves out every other session sequence number"},
	{NoGoodbye, "gives no answer to Close Session, and keeps the slot for a minute"},
	{StatusErrors, "answers power readings with an error code for 3 s after a power change"},
	{StrictOff, "refuses power off when the machine is off, and does not recognize resent commands"},
	{LateOn, "refuses power on for 8 s after power off"},
	{DeafOn, "accepts but ignores power on for 8 s after power off"},
	{Vague, "carries power commands out and answers them with 0xCE or 0xC3"},
	{Away, "is silent for up to two minutes after a power command, and leaves half of them unanswered"},
	{Supermicro20, "sends an extra byte after the code of RAKP 2"},
	{Sun20, "the same, and hashes with the privilege level of the Open Session Request"},
	{Intel20, "hashes with that level, and needs user names padded to 16 bytes"},
}

// Faults lists them all.
func Faults() []Fault {
	out := make([]Fault, len(faults))
	for i, f := range faults {
		out[i] = f.name
	}
	return out
}

// Does says in a few words what a BMC with the fault does, "" = there is no such fault.
func (f Fault) Does() string {
	for _, x := range faults {
		if x.name == f {
			return x.does
		}
	}
	return ""
}

// Bounds of faults.
const (
	slowLeast    = time.Second
	slowSpread   = 2 * time.Second
	lossyShare   = 0.3
	lateAfter    = 2 * time.Second
	heldBack     = 100 * time.Millisecond
	lockoutAfter = 3
	lockoutTime  = time.Minute
	softOffLag   = 3 * time.Second
	zeroShare    = 0.1
	slowLogin    = 5 * time.Second
)

// valid says what is wrong with a fault's name.
func (f Fault) valid() error {
	if f == "" || f.Does() != "" {
		return nil
	}
	var all []string
	for _, x := range Faults() {
		all = append(all, string(x))
	}
	return fmt.Errorf("fault is %q: wanted one of %s, or \"\"", f, strings.Join(all, ", "))
}

// checkFaults says what is wrong with shares of faulty BMCs.
func checkFaults[F interface {
	~string
	valid() error
}](shares map[F]float64) error {
	sum := 0.0
	for f, share := range shares {
		if f == "" {
			return fmt.Errorf("a share of faulty BMCs has no fault: wanted one like %s", Slow)
		}
		if err := f.valid(); err != nil {
			return err
		}
		if share < 0 || share > 1 {
			return fmt.Errorf("share of fault %s is %v: wanted 0 to 1", f, share)
		}
		sum += share
	}
	if sum > 1 {
		return fmt.Errorf("the shares of all faults are %v together: wanted 1 at most, a BMC has one fault", sum)
	}
	return nil
}

// spread assigns the faults to BMCs, chosen by the seed.
func spread[F ~string](shares map[F]float64, bmcs int, seed int64, give func(int, F)) {
	order := rand.New(rand.NewSource(seed)).Perm(bmcs)
	for _, fault := range slices.Sorted(maps.Keys(shares)) {
		n := min(int(shares[fault]*float64(bmcs)+0.5), len(order))
		for _, i := range order[:n] {
			give(i, fault)
		}
		order = order[n:]
	}
}

// SetFault makes the BMC faulty, or healthy by "". An unknown fault changes nothing.
func (b *BMC) SetFault(f Fault) error {
	if err := f.valid(); err != nil {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.fault, b.badLogins, b.lockedTill, b.trouble = f, 0, time.Time{}, trouble{}
	b.byPort = nil
	return nil
}

// spoil applies the BMC's fault to a reply, and returns its delay and whether to send it.
func (f *Fleet) spoil(fault Fault, out *udpbatch.Msg, delay time.Duration) (_ time.Duration, send bool) {
	half := f.rnd.Float64() < 0.5
	switch fault {
	case Slow:
		delay += slowLeast + time.Duration(f.rnd.Int63n(int64(slowSpread)))
	case SlowLogin:
		if b := out.Data(); len(b) > plusLen && b[5] >= payloadOpenReply && b[5] <= payloadRAKP4 {
			delay += time.Duration(f.rnd.Int63n(int64(slowLogin)))
		}
	case Lossy:
		return delay, f.rnd.Float64() >= lossyShare
	case Duplicate:
		f.late.add(time.Now().Add(delay), out)
	case Late:
		f.late.add(time.Now().Add(delay+lateAfter), out)
	case Reordered:
		if half {
			delay += time.Duration(f.rnd.Int63n(int64(heldBack)))
		}
	case Garbage:
		if half {
			b := out.Buf()
			n := 1 + f.rnd.Intn(len(b))
			f.rnd.Read(b[:n])
			if f.rnd.Intn(2) == 0 { // some of it begins as a reply does
				copy(b[:min(n, plusLen)], []byte{6, 0, 0xff, 7, rmcpPlus, flagEncrypted | flagAuthenticated | payloadIPMI})
			}
			out.Len(n)
		}
	case Truncated:
		if half {
			out.Len(1 + f.rnd.Intn(len(out.Data())))
		}
	default: // other faults change a reply's content, not its delivery
	}
	return delay, true
}

// badLogin counts a wrong name or password.
func (b *BMC) badLogin() {
	b.f.stats.auth.Add(1)
	b.countRefusal()
}

func (b *BMC) countRefusal() {
	b.account.count(false)
	b.badLogins++
	if b.fault == Lockout && b.badLogins >= lockoutAfter {
		b.lockedTill = time.Now().Add(lockoutTime)
	}
}

func (b *BMC) lockedOut() bool { return b.fault == Lockout && time.Now().Before(b.lockedTill) }

// seemsOn is what Get Chassis Status says.
func (b *BMC) seemsOn() bool { return b.showsOn() || time.Now().Before(b.onTill) }
