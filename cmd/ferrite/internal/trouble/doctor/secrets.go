// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/cmd/ferrite/internal/cli/settings"
	"ferrite/internal/text/redact"
	"ferrite/internal/text/textfile"
)

// knownSecrets collects the secrets of this process and of the conductor: from settings, environment, command lines and the files that
// settings name.
func knownSecrets(e *examination) *redact.Redactor {
	r := redact.New(e.api.Password, cmdutil.Token())
	for _, row := range e.settings.Effective() {
		learn(r, []string{row.Key + "=" + row.Value})
	}
	lines := [][]string{os.Args, os.Environ()}
	if e.pid != 0 { // its flags and environment may differ; only root and its user may read them
		for _, f := range []string{"cmdline", "environ"} {
			if b, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(e.pid), f)); err == nil {
				lines = append(lines, strings.Split(string(b), "\x00"))
			}
		}
	}
	for _, args := range lines {
		learn(r, slices.DeleteFunc(slices.Clone(args), isWorkingFolder))
		learnSettings(r, args)
	}
	files := []string{filepath.Join(e.cfg.DataDir, "cluster.key")}
	for _, key := range []string{"cluster_key_file", "htpasswd_file", "nats_htpasswd_file", "api_tls_key", "tls_key", "tls_ca_key"} {
		files = append(files, e.settings.String(key))
	}
	if old, err := filepath.Glob(filepath.Join(e.cfg.DataDir, "cluster.key*")); err == nil {
		files = append(files, old...)
	}
	for _, f := range files {
		learnFile(r, f)
	}
	return r
}

// secretsIn names the settings and variables whose secret is a plain word of a text, which must have one.
func (e *examination) secretsIn(text string) (names []string) {
	lines := os.Environ()
	for _, row := range e.settings.Effective() {
		lines = append(lines, row.Key+"="+e.settings.String(row.Key))
	}
	for _, line := range slices.DeleteFunc(lines, isWorkingFolder) {
		one := redact.New()
		learn(one, []string{line})
		if one.HoldsWord(text) {
			name, _, _ := strings.Cut(line, "=")
			names = append(names, name)
		}
	}
	if names == nil {
		return []string{"a password in a file or in the conductor's flags or variables"}
	}
	return names
}

// learn registers the secrets of settings or arguments, including the login of each further host in a transport_url.
func learn(r *redact.Redactor, args []string) {
	r.Learn(args)
	for _, a := range args {
		if strings.Contains(a, "rabbit://") || strings.Contains(a, "kombu://") {
			r.Learn([]string{strings.ReplaceAll(a, ",", " rabbit://")})
		}
	}
}

// isWorkingFolder recognizes two variables of the shell that are named like passwords. Masking them would hide paths.
func isWorkingFolder(variable string) bool {
	return strings.HasPrefix(variable, "PWD=/") || strings.HasPrefix(variable, "OLDPWD=/")
}

// learnFile registers the lines of a small secret file: keys, hashes after a user name, the body of a PEM.
func learnFile(r *redact.Redactor, file string) {
	if info, err := os.Stat(file); file == "" || err != nil || info.Size() > 1<<20 {
		return
	}
	b, err := textfile.ReadBytes(file)
	if err != nil {
		return // an unreadable file's secrets can reach the bundle only in places that the patterns redact
	}
	for line := range strings.Lines(string(textfile.Decode(b))) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "-----") || strings.HasPrefix(line, "#") {
			continue
		}
		if _, hash, ok := strings.Cut(line, ":"); ok {
			line = hash
		}
		r.Add(line)
	}
}

// learnSettings registers the secrets of the settings files that a command line or environment names, even if they are invalid.
func learnSettings(r *redact.Redactor, args []string) {
	for i, a := range args {
		file, ok := strings.CutPrefix(a, "--config=")
		if !ok {
			file, ok = strings.CutPrefix(a, "FERRITE_CONFIG=")
		}
		if !ok && a == "--config" && i+1 < len(args) {
			file, ok = args[i+1], true
		}
		if !ok {
			continue
		}
		for _, f := range settings.ReadFiles([]string{file}) {
			learnLines(r, f.Name)
		}
	}
}

// learnLines reads the file again, because one that is not UTF-8 has secrets too.
func learnLines(r *redact.Redactor, file string) {
	b, err := textfile.ReadBytes(file)
	if err != nil {
		return
	}
	for line := range strings.Lines(string(textfile.Decode(b))) {
		line = strings.TrimSpace(line)
		if at := strings.IndexAny(line, ":="); at > 0 { // YAML or INI
			learn(r, []string{strings.TrimSpace(line[:at]) + "=" + strings.Trim(strings.TrimSpace(line[at+1:]), `"'`)})
		}
	}
}
