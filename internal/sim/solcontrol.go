// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
)

// SerialState is what a BMC's serial line shows from the machine's side.
type SerialState struct {
	Session uint32   `json:"session"` // that has the console, 0 = none
	Stolen  bool     `json:"stolen"`  // it is a made-up one
	Typed   string   `json:"typed"`   // the last 16 KB that reached the machine
	Fault   SOLFault `json:"fault"`
}

// withLine changes the serial line under the BMC's lock.
func (b *BMC) withLine(change func(*serial)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	change(b.line())
	b.serial.run()
}

// Serial returns the state of the serial line.
func (b *BMC) Serial() (s SerialState) {
	b.withLine(func(l *serial) {
		l.run()
		s = SerialState{Typed: string(l.typed), Fault: b.solFault}
		if l.holder != nil {
			s.Session, s.Stolen = l.holder.id, l.holder.stranger
		}
	})
	return s
}

// Print writes to the serial line as the machine would. Without an active console the text is lost.
func (b *BMC) Print(text string) { b.withLine(func(l *serial) { l.print([]byte(text)) }) }

// Tap copies the machine's output to another protocol, in place of an earlier tap. see must not block.
func (b *BMC) Tap(see func([]byte)) { b.withLine(func(l *serial) { l.tap = see }) }

// Type sends the machine what another protocol has received.
func (b *BMC) Type(keys []byte) { b.withLine(func(l *serial) { l.typeIn(keys) }) }

// SetStolen lets another session take the console for up to a minute, or makes it leave.
func (b *BMC) SetStolen(stolen bool) {
	b.withLine(func(l *serial) {
		if l.holder != nil && l.holder.stranger {
			b.drop(l.holder.id)
			l.release()
		}
		if stolen {
			l.steal()
		}
	})
}

// Reset restarts the BMC: it forgets all sessions without notice.
func (b *BMC) Reset() { b.mu.Lock(); defer b.mu.Unlock(); b.reset() }

// SetSOLFault makes the console faulty, or healthy by "". An unknown fault changes nothing.
func (b *BMC) SetSOLFault(f SOLFault) error {
	if err := f.valid(); err != nil {
		return err
	}
	b.withLine(func(l *serial) {
		b.solFault = f
		l.armFault()
	})
	return nil
}

func (b *BMC) changeConsole(w http.ResponseWriter, r *http.Request) error {
	const wanted = "wanted one JSON object with fault, print, stolen or reset"
	var c struct {
		Fault  *SOLFault `json:"fault"`
		Print  string    `json:"print"`
		Stolen *bool     `json:"stolen"`
		Reset  bool      `json:"reset"`
	}
	dec := json.NewDecoder(http.MaxBytesReader(w, r.Body, 1<<20))
	dec.DisallowUnknownFields()
	if err := dec.Decode(&c); err != nil {
		return fmt.Errorf("%s: %w", wanted, err)
	}
	if _, err := dec.Token(); !errors.Is(err, io.EOF) {
		return errors.New(wanted + ", found more behind it")
	}
	if c.Fault != nil {
		if err := b.SetSOLFault(*c.Fault); err != nil {
			return err
		}
	}
	b.Print(c.Print)
	if c.Stolen != nil {
		b.SetStolen(*c.Stolen)
	}
	if c.Reset {
		b.Reset()
	}
	return nil
}
