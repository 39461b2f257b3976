// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package shells

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"go.yaml.in/yaml/v3"

	"ferrite/bmc/internal/sshline"
)

// Table lists shells in the order in which they are tried.
type Table []row

type row struct {
	Vendor        string // words, which must all be among the BMC's names
	sshline.Shell `yaml:",inline"`
}

const (
	dellSign = "Connected to Serial Device"
	iloSign  = "Virtual Serial Port Active"
)

// Builtin follows ssh-console in NVIDIA's infra-controller, and published transcripts. None of them shows a sign of XClarity.
var Builtin = Table{
	newRow("dell", "racadm>>", "console com2", "", dellSign, "\x1c"),
	newRow("dell", "racadm>>", "connect com2", "", dellSign, "\x1c"),
	newRow("dell", "/admin1->", "console com2", "", dellSign, "\x1c"),
	newRow("ilo 4", "hpiLO->", "vsp", "stop /system1/oemhp_vsp1", iloSign, "\x1b("),
	newRow("ilo", "hpiLO->", "vsp", "stop /system1/oemhpe_vsp1", iloSign, "\x1b("),
	newRow("xclarity", "\nsystem>", "console 1", "console kill 1", "", "\x1b("),
	newRow("xclarity", "\nsystem>", "console start", "console kill", "", "\x1b("),
	newRow("supermicro", "\n-> ", "cd system1/sol1; start", "", "to terminate session", "\r\x1bT"),
}

func newRow(vendor, prompt, command, evict, sign string, escapes ...string) row {
	return row{vendor, sshline.Shell{Prompt: prompt, Command: command, Evict: evict, Sign: sign, Escapes: escapes}}
}

var word = regexp.MustCompile(`[\pL\p{Nd}_]+`)

// For returns the shells of a BMC. Its names are words in lower case.
func (t Table) For(names []string) (found []sshline.Shell) {
	isMissing := func(name string) bool { return !slices.Contains(names, strings.ToLower(name)) }
	for _, r := range t {
		if !slices.ContainsFunc(word.FindAllString(r.Vendor, -1), isMissing) {
			found = append(found, r.Shell)
		}
	}
	return found
}

const maxFile = 64 << 10 // bytes

// Read returns the rows of a YAML file; the path "" has none.
func Read(path string) (t Table, _ error) {
	if path == "" {
		return nil, nil
	}
	if info, err := os.Stat(path); err == nil && (!info.Mode().IsRegular() || info.Size() > maxFile) {
		return nil, errors.New("redfish.ssh_shells_file: wanted a regular file of at most 64 KiB")
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("redfish.ssh_shells_file: %w", err)
	}
	defer file.Close()

	decoder := yaml.NewDecoder(file)
	decoder.KnownFields(true)
	if err := decoder.Decode(&t); err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("redfish.ssh_shells_file: wanted a list of rows with vendor, prompt, command, evict, sign and escapes: %w", err)
	}

	var more Table
	err = decoder.Decode(&more)
	isBroken := err != nil && !errors.Is(err, io.EOF)
	if isBroken || len(more) > 0 {
		return nil, errors.New(`redfish.ssh_shells_file: wanted one list, without "---" between its rows`)
	}

	for i, r := range t {
		if wanted := r.lacks(); wanted != "" {
			return nil, fmt.Errorf("redfish.ssh_shells_file: row %d: wanted %s", i+1, wanted)
		}
	}
	return t, nil
}

// File keeps the last good rows of a file, so that a bad edit closes no console.
type File struct {
	mu     sync.Mutex
	rows   Table
	logged string // the present error
}

// Rows reads the file again.
func (f *File) Rows(path string, log *slog.Logger) Table {
	f.mu.Lock()
	defer f.mu.Unlock()

	switch rows, err := Read(path); {
	case err == nil:
		f.rows, f.logged = rows, ""
	case err.Error() != f.logged:
		f.logged = err.Error()
		log.Warn("the file of SSH shells is unusable, so its last good rows stay in use", "error", err)
	}
	return f.rows
}

// lacks returns what the row should have; "" = it is sound.
func (r row) lacks() string {
	texts := []string{strings.TrimPrefix(r.Prompt, "\n"), r.Command, r.Evict, r.Sign}
	isBadText := func(s string) bool { return len(s) >= sshline.MaxText || strings.ContainsFunc(s, unicode.IsControl) }
	isBadEscape := func(s string) bool { return s == "" || len(s) > sshline.MaxEscape || s[0] >= ' ' }

	switch {
	case !word.MatchString(r.Vendor), strings.TrimSpace(r.Prompt) == "", r.Command == "":
		return "a vendor, a prompt and a command"
	case strings.HasPrefix(r.Prompt, `\n`), strings.HasPrefix(r.Prompt, "“"):
		return "a prompt in straight double quotes"
	case slices.ContainsFunc(texts, isBadText):
		return fmt.Sprintf("texts of one line, and of under %d bytes", sshline.MaxText)
	case r.Sign != "" && strings.Contains(r.Prompt+" "+r.Command, r.Sign):
		return "a sign that is no part of the prompt or the command, because a shell that refuses prints those too"
	case r.Sign != "" && len(r.Escapes) == 0, slices.ContainsFunc(r.Escapes, isBadEscape):
		return fmt.Sprintf(`escapes of up to %d bytes that begin with a control key, in double quotes, like ["\e(", "\x1c"]`, sshline.MaxEscape)
	default:
		return ""
	}
}
