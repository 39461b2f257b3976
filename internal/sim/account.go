// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"time"
)

// PasswordFault is a way in which a BMC mishandles a change of its password, over IPMI and Redfish alike; "" = none.
type PasswordFault string

// The faults. PasswordFault.Does describes them.
const (
	PasswordRefuses    PasswordFault = "refuses"
	PasswordStrict     PasswordFault = "strict"
	PasswordIgnores    PasswordFault = "ignores"
	PasswordDelays     PasswordFault = "delays"
	PasswordMisreports PasswordFault = "misreports"
	PasswordGarbles    PasswordFault = "garbles"
)

var passwordFaults = map[PasswordFault]string{
	PasswordRefuses:    "refuses each new password, and quotes it over Redfish",
	PasswordStrict:     "refuses one that has fewer than 13 characters, or the same one twice in a row",
	PasswordIgnores:    "agrees to a change, and keeps the old password",
	PasswordDelays:     "agrees to a change, and makes it four minutes later",
	PasswordMisreports: "makes a change, and says that it refuses it",
	PasswordGarbles:    "stores the new password without its last character",
}

const (
	userID        = 2
	passwordDelay = 4 * time.Minute
	strictLength  = 13
)

// PasswordFaults lists them all.
func PasswordFaults() []PasswordFault { return slices.Sorted(maps.Keys(passwordFaults)) }

// Does describes the fault; "" = there is no such fault.
func (f PasswordFault) Does() string { return passwordFaults[f] }

func (f PasswordFault) valid() error {
	if f == "" || f.Does() != "" {
		return nil
	}
	return fmt.Errorf("password-fault is %q: wanted one of %v, or \"\"", f, PasswordFaults())
}

// Account is a BMC's login, which all its protocols share.
type Account struct {
	Password     string        `json:"password"`
	Fault        PasswordFault `json:"password_fault"`
	ForcedChange bool          `json:"forced_change"`    // Redfish allows nothing but a change of the password
	Changes      int           `json:"password_changes"` // that were asked for
	Refused      int           `json:"refused_logins"`
	MostRefused  int           `json:"most_refused_in_a_row"` // many BMCs lock the account at 3
}

// account is the state behind an Account, without the present password.
type account struct {
	Account
	inRow    int  // refusals since the last accepted login
	unproven bool // the last IPMI login has not got past RAKP 2, where a client sees that its password is wrong
	next     string
	nextAt   time.Time // when next becomes the password; zero = no change is under way
}

func (a *account) count(accepted bool) {
	a.unproven = false
	if accepted {
		a.inRow = 0
		return
	}
	a.Refused++
	a.inRow++
	a.MostRefused = max(a.MostRefused, a.inRow)
}

// Account returns the present state. An IPMI login counts as refused until it is complete.
func (b *BMC) Account() Account {
	b.mu.Lock()
	defer b.mu.Unlock()
	password := string(b.password())
	a := b.account
	if a.unproven {
		a.count(false)
	}
	a.Password = password
	return a.Account
}

// CountLogin notes a login over another protocol.
func (b *BMC) CountLogin(accepted bool) { b.mu.Lock(); defer b.mu.Unlock(); b.account.count(accepted) }

// SetForcedChange makes the BMC demand a new password, until it gets one.
func (b *BMC) SetForcedChange(on bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.applyDuePassword()
	b.account.ForcedChange = on
}

// SetPasswordFault gives the BMC a fault, or with "" removes it.
func (b *BMC) SetPasswordFault(f PasswordFault) error {
	if err := f.valid(); err != nil {
		return err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.account.Fault = f
	return nil
}

// ChangePassword is a client's request over another protocol. It reports whether the BMC says that it agrees.
func (b *BMC) ChangePassword(p string) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.changePassword(p)
}

func (b *BMC) changePassword(p string) (agrees bool) {
	a, at := &b.account, time.Now()
	a.Changes++
	weak := len(p) < strictLength || len(slices.Compact([]byte(p))) < len(p)
	switch {
	case p == "", len(p) > 20, a.Fault == PasswordRefuses, a.Fault == PasswordStrict && weak:
		return false
	case a.Fault == PasswordIgnores:
		return true
	case a.Fault == PasswordDelays:
		at = at.Add(b.f.hurried(passwordDelay))
	case a.Fault == PasswordGarbles:
		p = p[:len(p)-1]
	}
	b.applyDuePassword()
	a.next, a.nextAt = p, at
	return a.Fault != PasswordMisreports
}

func (b *BMC) applyDuePassword() {
	if a := &b.account; !a.nextAt.IsZero() && !pending(a.nextAt) {
		b.secret, a.nextAt, a.ForcedChange = a.next, time.Time{}, false
	}
}

// userCommand is Get User Name or Set User Password (IPMI 22.29, 22.30). Of the latter it knows only the operation "set password".
func (b *BMC) userCommand(s *session, cmd byte, d, out []byte) (byte, int) {
	switch {
	case b.fault == Pyghmi:
		return ccInvalid, 0
	case s.priv < privAdmin:
		return ccPrivilege, 0
	case len(d) == 0 || d[0]&0x3f != userID:
		return ccField, 0
	case cmd == 0x46:
		clear(out[:handshakeMaxNameLen])
		copy(out, b.f.cfg.User)
		return ok, handshakeMaxNameLen
	case len(d) != 2+16+4*int(d[0]>>7):
		return ccLength, 0
	case d[1] != 2 || !b.changePassword(string(bytes.TrimRight(d[2:], "\x00"))):
		return ccField, 0
	default:
		return ok, 0
	}
}
