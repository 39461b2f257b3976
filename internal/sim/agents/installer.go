// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"ferrite/internal/sim"
)

// Kernel parameters that make a ramdisk an installer, as they do Anaconda.
const (
	kickstartParam = "inst.ks"     // the URL of its answers
	stage2Param    = "inst.stage2" // it runs from the CD, and looks for ks.cfg on a drive with the label OEMDRV
)

// unmountTime is how long an installer works on after the last line of its %post section.
const unmountTime = 10 * time.Second

// installer is one run of an installer. It reads a part of kickstart: the lines "curl URL" and "sleep SECONDS" of %pre and %post, and
// "reboot" or "poweroff". Between the sections it erases the disk, which holds a system only once the installer has unmounted it.
type installer struct {
	m         *machine
	life      int
	fromCD    bool
	pre, post []string
	ending    string
}

func (m *machine) runInstaller(life int, params map[string]string) {
	in := &installer{m: m, life: life, fromCD: params[stage2Param] != ""}
	if !m.moves(life, Installer, "") {
		return
	}
	m.report(sim.RamdiskStarts, "installer")
	kickstart, err := in.kickstart(params[kickstartParam])
	if err != nil {
		m.moves(life, Installer, "it waits for a person: "+err.Error())
		return
	}
	in.parse(kickstart)
	in.script(in.pre, in.erase)
}

func (in *installer) kickstart(url string) (string, error) {
	for from := 0; in.fromCD; from += mostRead {
		data, err := in.read(in.m.farm.fleet.BMC(in.m.index).CD(), from, mostRead)
		if err != nil && from == 0 {
			return "", fmt.Errorf("reading the CD: %w", err)
		}
		if len(data) < mostRead {
			break
		}
	}
	if url == "" {
		return in.fromDrive()
	}
	status, data, err := in.m.farm.ask(http.MethodGet, url, nil, nil)
	if err == nil && status != http.StatusOK {
		err = fmt.Errorf("its kickstart file has status %d", status)
	}
	return string(data), err
}

func (in *installer) read(url string, from, size int) ([]byte, error) {
	status, data, err := in.m.farm.ask(http.MethodGet, url, http.Header{"Range": {fmt.Sprintf("bytes=%d-%d", from, from+size-1)}}, nil)
	if err == nil && status != http.StatusPartialContent {
		return nil, fmt.Errorf("status %d", status)
	}
	return data, err
}

// fromDrive reads an unfragmented ks.cfg from the first partition of the virtual USB drive. It shares no code with the drive's writer.
func (in *installer) fromDrive() (string, error) {
	const sector, entry = 512, 32
	missing := errors.New("no drive with the label OEMDRV has a ks.cfg")
	image, err := in.read(in.m.farm.fleet.BMC(in.m.index).USB(), 0, mostRead)
	at := func(offset, size int) []byte { // zeros beyond the end
		part := make([]byte, size)
		copy(part, image[min(offset, len(image)):])
		return part
	}
	word := func(offset int) int { return int(binary.LittleEndian.Uint16(at(offset, 2))) }
	start := word(454) * sector
	if err != nil || !bytes.Equal(at(start+43, 7), []byte("OEMDRV ")) {
		return "", missing
	}
	root := start + (word(start+14)+int(at(start+16, 1)[0])*word(start+22))*sector
	data := root + word(start+17)*entry
	for e := root + entry; e < data; e += entry {
		if bytes.Equal(at(e-entry+1, 10), []byte("k\x00s\x00.\x00c\x00f\x00")) { // the entry with the long name precedes it
			first := data + (word(e+26)-2)*int(at(start+13, 1)[0])*sector
			return string(at(max(first, 0), min(word(e+28)|word(e+30)<<16, mostRead))), nil
		}
	}
	return "", missing
}

func (in *installer) parse(kickstart string) {
	var section *[]string
	for line := range strings.Lines(kickstart) {
		switch word, _, _ := strings.Cut(strings.TrimSpace(line), " "); {
		case word == "%pre":
			section = &in.pre
		case word == "%post":
			section = &in.post
		case word == "%end":
			section = nil
		case section != nil:
			*section = append(*section, line)
		case word == "reboot" || word == "poweroff":
			in.ending = word
		}
	}
}

// script runs lines for as long as the machine runs the installer, and then continues with next.
func (in *installer) script(lines []string, next func()) {
	f := in.m.farm
	for i, line := range lines {
		words := strings.Fields(line)
		if len(words) < 2 || !in.whileRunning(func() {}) {
			continue
		}
		switch last := strings.Trim(words[len(words)-1], `"'`); words[0] {
		case "curl":
			_, _, _ = f.ask(http.MethodGet, last, nil, nil) // a script goes on after an error
		case "sleep":
			d, _ := time.ParseDuration(last + "s")
			f.later(f.cfg.pause(d), func() { in.script(lines[i+1:], next) })
			return
		}
	}
	next()
}

// whileRunning changes the machine, unless it has been switched off or reset.
func (in *installer) whileRunning(change func()) bool {
	in.m.mu.Lock()
	defer in.m.mu.Unlock()
	if in.m.life == in.life {
		change()
	}
	return in.m.life == in.life
}

func (in *installer) erase() {
	m := in.m
	in.whileRunning(func() {
		m.installs, m.disk = m.installs+1, &Disk{Erased: "installer", Time: time.Now()}
		if m.systemDrive < len(m.drives) {
			m.reportChange(&m.drives[m.systemDrive])
		}
	})
	m.farm.later(m.takes(m.farm.profile.ImageWrite, m.farm.cfg.Step), func() {
		in.script(in.post, func() { m.farm.later(m.farm.cfg.pause(unmountTime), in.unmount) })
	})
}

func (in *installer) unmount() {
	m, bmc := in.m, in.m.farm.fleet.BMC(in.m.index)
	if in.fromCD {
		if _, err := in.read(bmc.CD(), 0, cdSector); err != nil {
			m.moves(in.life, Installer, "it has lost its CD before it could unmount the disk")
			return
		}
	}
	switch ended := in.whileRunning(func() { m.disk = &Disk{Image: "installer", Bootloader: true, Time: time.Now()} }); {
	case !ended:
	case in.ending == "reboot":
		bmc.Restart()
	case in.ending == "poweroff":
		bmc.SetPower(false)
	default:
		m.moves(in.life, Installer, "it has finished, and waits for a key")
	}
}
