// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"encoding/hex"
	"strings"
)

// Volume is an iSCSI volume that the machine's iPXE has attached, with the settings at that moment.
type Volume struct {
	Drive     string   `json:"drive"` // "0x80"
	Paths     []string `json:"paths"` // iscsi:HOST::PORT:LUN:TARGET
	Initiator string   `json:"initiator"`
	User      string   `json:"user,omitempty"`
	Secret    string   `json:"secret,omitempty"`
}

// sanVolumes follows a script up to its sanboot, and returns the volumes that it has attached; nil = it boots from none.
func sanVolumes(script string) (hooked []Volume) {
	settings := map[string]string{}
	for line := range strings.Lines(script) {
		line, _, _ = strings.Cut(line, "||")
		line, _, _ = strings.Cut(line, "&&")
		words := strings.Fields(line)
		switch {
		case len(words) == 0:
		case words[0] == "sanboot":
			return hooked
		case words[0] == "clear" && len(words) == 2:
			delete(settings, words[1])
		case words[0] == "set" && len(words) > 2:
			name, kind, _ := strings.Cut(words[1], ":")
			settings[name] = strings.Join(words[2:], " ")
			if raw, err := hex.DecodeString(strings.ReplaceAll(words[2], ":", "")); kind == "hex" && err == nil {
				settings[name] = string(raw)
			}
		case words[0] == "sanhook" && len(words) > 3 && words[1] == "--drive":
			if len(hooked) > 0 && hooked[len(hooked)-1].Drive == words[2] { // the script's next try
				continue
			}
			hooked = append(hooked, Volume{words[2], words[3:], settings["initiator-iqn"], settings["username"], settings["password"]})
		}
	}
	return nil
}

// logIn asks the storage whether it accepts each volume's login.
func (f *Farm) logIn(volumes []Volume) error {
	for _, v := range volumes {
		if f.cfg.Storage != nil {
			if err := f.cfg.Storage(v); err != nil {
				return err
			}
		}
	}
	return nil
}

// fromVolume starts the system on the first of the volumes.
func (m *machine) fromVolume(life int, volumes []Volume) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.life == life {
		m.state, m.note, m.volumes = System, "runs from a volume", volumes
	}
}

// sanImage returns the URL of the ISO image that a script boots, or "".
func sanImage(script string) string {
	for line := range strings.Lines(script) {
		if words := strings.Fields(line); len(words) > 1 && words[0] == "sanboot" && strings.HasPrefix(words[1], "http") {
			return words[1]
		}
	}
	return ""
}
