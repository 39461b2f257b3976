// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"
)

type commandDoc struct {
	Time       time.Time `json:"time"`
	Source     string    `json:"source"`
	Session    string    `json:"session"`
	NetFn      byte      `json:"netfn"`
	Command    byte      `json:"command"`
	Name       string    `json:"name"`
	Data       string    `json:"data"`
	Completion byte      `json:"completion"`
}

type bmcDoc struct {
	Index          int          `json:"index"`
	Address        string       `json:"address"`
	MAC            string       `json:"mac"`
	Power          string       `json:"power"`
	BootDevice     string       `json:"boot_device"`
	BootPersistent bool         `json:"boot_persistent"`
	Sessions       int          `json:"sessions"`
	Dead           bool         `json:"dead"`
	Latency        string       `json:"latency"`
	RefusePower    bool         `json:"refuse_power"`
	LoseReplies    bool         `json:"lose_replies"`
	Light          bool         `json:"identify_light"`
	Fault          Fault        `json:"fault"`
	Polls          uint64       `json:"polls"`
	Commands       []commandDoc `json:"commands"`
	BridgeFault    BridgeFault  `json:"bridge_fault,omitempty"`
	Account
}

// ControlHelp describes the keys of PUT /bmcs/{i} to users.
const ControlHelp = `  power         "on" or "off", as if by the power button
  dead          true: the BMC answers nothing and forgets its sessions
  latency       how long replies take, like "3s"
  refuse_power  true: power commands get completion code 0xD6 and change nothing
  lose_replies  true: commands that change something are carried out and not answered
  reactions     how such commands are treated in turn: a list of obey, busy (0xC0), decline (0xD5), timeout (0xC3),
                ignore, silence and lose-answer; [] ends it
  password      a new password of up to 20 bytes; open sessions stay, and "" restores the first one
  fault         a fault's name, or "" for none; this also unlocks the account
  bridge_fault  the name of a fault on the way to a blade, or "" for none
  broken        the machine's defects: a list of supply, fan, heat, open, memory, processor, drive, and for a Redfish GPU baseboard xid
                and gpu. [] repairs all, also the fan and the power supply with which each machine begins over IPMI
  label         with broken: the name by which the BMC calls the broken parts
  exchange_with the number of another BMC: the two exchange their addresses
  new_board     true: the machine gets a board with another GUID and serial number
  guid          a new GUID, like "00000000-0000-0000-0000-000000000000"
  serial        a new serial number
  event         an entry for the event log (IPMI 32.1) in hex: time (little-endian, 0 = now), generator, format, sensor type,
                sensor number, event type and data. "00000000 2000 04 01 05 01 593c2f" is a critical inlet temperature
`

// AccountHelp continues [ControlHelp], whose value is part of the released interface.
const AccountHelp = `  forced_change true: Redfish allows nothing but a change of the password, until it gets one
  password_fault the name of a fault of such changes, or "" for none
`

// change is the body of PUT /bmcs/{i}; nil = leave.
type change struct {
	Power       *string     `json:"power"`
	Dead        *bool       `json:"dead"`
	Latency     *string     `json:"latency"`
	RefusePower *bool       `json:"refuse_power"`
	Reactions   *[]Reaction `json:"reactions"`
	LoseReplies *bool       `json:"lose_replies"`
	Password    *string     `json:"password"`
	Event       *string     `json:"event"` // a system event for the log, see parseLogged
	Fault       *Fault      `json:"fault"`
	Broken      *[]Defect   `json:"broken"`
	Label       string      `json:"label"`

	BridgeFault   *BridgeFault   `json:"bridge_fault"`
	PasswordFault *PasswordFault `json:"password_fault"`
	ForcedChange  *bool          `json:"forced_change"`
	identityChange
}

func onOff(on bool) string {
	if on {
		return "on"
	}
	return "off"
}

func (f *Fleet) document(b *BMC) bmcDoc {
	d := bmcDoc{Index: b.index, Address: f.Addr(b.index).String(), MAC: f.MAC(b.index), Power: onOff(b.Power()), Sessions: b.Sessions(), Polls: b.Polls(), Light: b.Light(), Commands: []commandDoc{}}
	d.Account = b.Account()
	d.BootDevice, d.BootPersistent = b.BootDevice()
	b.mu.Lock()
	d.Dead, d.RefusePower, d.LoseReplies, d.Fault = b.dead, b.refuse, b.mute, b.fault
	d.Latency, d.BridgeFault = b.delay().String(), b.bridgeFault
	b.mu.Unlock()
	for _, c := range b.Commands() {
		d.Commands = append(d.Commands, commandDoc{c.Time, c.Source.String(), fmt.Sprintf("0x%08x", c.Session), c.NetFn, c.Cmd, c.Name, hex.EncodeToString(c.Data), c.Completion})
	}
	return d
}

// handler is the control API.
func (f *Fleet) handler() *http.ServeMux {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) {
		on, dead := 0, 0
		for i := range f.bmcs {
			b := &f.bmcs[i]
			b.mu.Lock()
			if b.power {
				on++
			}
			if b.dead {
				dead++
			}
			b.mu.Unlock()
		}
		s := f.Stats()
		reply(w, http.StatusOK, map[string]any{
			"bmcs": len(f.bmcs), "on": on, "off": len(f.bmcs) - on, "dead": dead, "sessions": f.Sessions(),
			"packets_in": s.PacketsIn, "packets_out": s.PacketsOut, "commands": s.Commands, "repeats": s.Repeats, "auth_failures": s.AuthFailures, "drops": s.Drops,
		})
	})
	f.resource(mux, "/bmcs/{i}", func(b *BMC) any { return f.document(b) }, (*BMC).change)
	f.resource(mux, "/bmcs/{i}/console", func(b *BMC) any { return b.Serial() }, (*BMC).changeConsole)
	return mux
}

// resource adds GET and PUT of a BMC's document to mux. Both answer with what show returns.
func (f *Fleet) resource(mux *http.ServeMux, path string, show func(*BMC) any, change func(*BMC, http.ResponseWriter, *http.Request) error) {
	serve := func(w http.ResponseWriter, r *http.Request) {
		b := f.named(w, r)
		if b == nil {
			return
		}
		if r.Method == http.MethodPut {
			if err := change(b, w, r); err != nil {
				reply(w, http.StatusBadRequest, map[string]string{"error": err.Error()})
				return
			}
		}
		reply(w, http.StatusOK, show(b))
	}
	mux.HandleFunc("GET "+path, serve)
	mux.HandleFunc("PUT "+path, serve)
}

func (f *Fleet) named(w http.ResponseWriter, r *http.Request) *BMC {
	i, err := strconv.Atoi(r.PathValue("i"))
	if err != nil || i < 0 || i >= len(f.bmcs) {
		reply(w, http.StatusNotFound, map[string]string{"error": fmt.Sprintf("there is no BMC %q: wanted a number from 0 to %d", r.PathValue("i"), len(f.bmcs)-1)})
		return nil
	}
	return &f.bmcs[i]
}

// change reads the body whole before it changes anything.
func (b *BMC) change(w http.ResponseWriter, r *http.Request) error {
	var c change
	dec := json.NewDecoder(http.MaxBytesReader(w, r.Body, 64<<10))
	dec.DisallowUnknownFields()
	if err := dec.Decode(&c); err != nil {
		return fmt.Errorf("wanted a JSON object with power, dead, latency, refuse_power, lose_replies, reactions, password, forced_change, password_fault, broken, event, exchange_with, new_board, guid, serial, fault or bridge_fault: %w", err)
	}
	if _, err := dec.Token(); err != io.EOF {
		return errors.New("wanted one JSON object with power, dead, latency, refuse_power, lose_replies, reactions, password, forced_change, password_fault, broken, event, exchange_with, new_board, guid, serial, fault or bridge_fault, found more behind it")
	}
	if c.Fault != nil {
		if err := c.Fault.valid(); err != nil {
			return err
		}
	}
	if c.BridgeFault != nil {
		if err := c.BridgeFault.valid(); err != nil {
			return err
		}
	}
	if c.PasswordFault != nil {
		if err := c.PasswordFault.valid(); err != nil {
			return err
		}
	}
	if c.Reactions != nil {
		if err := validReactions(*c.Reactions); err != nil {
			return err
		}
	}
	if c.Broken != nil {
		if err := validDefects(*c.Broken); err != nil {
			return err
		}
	}
	if err := c.valid(b.f); err != nil {
		return err
	}
	event, err := parseLogged(c.Event)
	if err != nil {
		return err
	}
	if c.Password != nil && len(*c.Password) > 20 {
		return fmt.Errorf("password has %d bytes: IPMI allows 20", len(*c.Password))
	}
	if c.Power != nil && *c.Power != "on" && *c.Power != "off" {
		return fmt.Errorf("power is %q: wanted \"on\" or \"off\"", *c.Power)
	}
	if c.Latency != nil {
		d, err := time.ParseDuration(*c.Latency)
		if err != nil || d < 0 {
			return fmt.Errorf("latency is %q: wanted a duration like \"20ms\"", *c.Latency)
		}
		b.SetLatency(d)
	}
	if c.Power != nil {
		b.SetPower(*c.Power == "on")
	}
	if c.Dead != nil {
		b.SetDead(*c.Dead)
	}
	if c.RefusePower != nil {
		b.SetRefusePower(*c.RefusePower)
	}
	if c.Fault != nil {
		_ = b.SetFault(*c.Fault) // checked above
	}
	if c.BridgeFault != nil {
		_ = b.SetBridgeFault(*c.BridgeFault) // checked above
	}
	if c.Reactions != nil {
		b.SetReactions(*c.Reactions...)
	}
	if c.Password != nil {
		b.SetPassword(*c.Password)
	}
	if c.PasswordFault != nil {
		_ = b.SetPasswordFault(*c.PasswordFault) // checked above
	}
	if c.ForcedChange != nil {
		b.SetForcedChange(*c.ForcedChange)
	}
	if c.LoseReplies != nil {
		b.SetLoseReplies(*c.LoseReplies)
	}
	if c.Broken != nil {
		b.Break(c.Label, *c.Broken...)
	}
	if c.Event != nil {
		b.LogEvent(0x02, event)
	}
	c.apply(b)
	return nil
}

// parseLogged reads a system event: time (4 bytes, 0 = now), generator id (2), event format, kind and number of the sensor,
// direction and event type, three bytes of data (IPMI 32.1).
func parseLogged(text *string) (out [13]byte, err error) {
	if text == nil {
		return out, nil
	}
	b, err := hex.DecodeString(strings.ReplaceAll(*text, " ", ""))
	if err != nil || len(b) != len(out) {
		return out, fmt.Errorf("event is %q: wanted 13 bytes in hex, like \"00000000 2000 04 01 05 01 593c2f\"", *text)
	}
	return [13]byte(b), nil
}

func reply(w http.ResponseWriter, code int, doc any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(doc)
}
