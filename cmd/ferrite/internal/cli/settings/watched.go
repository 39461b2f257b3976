// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"crypto/tls"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync"
	"time"

	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/text/textfile"
)

// Watched is a value loaded from files and reloaded when they change. While they are invalid (half written, mismatched key, not valid yet)
// the old value stays in use and loading is retried.
type Watched[T any] struct {
	what  string                          // describes the files in the log
	read  func(files []string) (T, error) // names the settings in its errors
	every time.Duration                   // minimum interval between checks of the files

	mu     sync.Mutex // guards the fields below
	files  []string
	stamp  string // of the files as they were read last, good or bad
	good   bool   // the last read succeeded
	looked time.Time
	now    T
}

func watch[T any](what string, read func(files []string) (T, error), files ...string) (*Watched[T], error) {
	f := &Watched[T]{what: what, read: read, every: time.Second}
	return f, f.Use(files...)
}

// Use reads the files now and adopts their content if it is valid.
func (f *Watched[T]) Use(files ...string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	stamp := stampOf(files)
	now, err := f.read(files)
	if err != nil {
		return err
	}
	f.files, f.now, f.stamp, f.good, f.looked = files, now, stamp, true, time.Now()
	return nil
}

// get returns the latest valid content of the files.
func (f *Watched[T]) get() T {
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Since(f.looked) < f.every {
		return f.now
	}
	f.looked = time.Now()
	stamp := stampOf(f.files)
	if stamp == f.stamp && f.good {
		return f.now
	}
	now, err := f.read(f.files)
	switch {
	case err == nil:
		f.now, f.good = now, true
		slog.Info(f.what+" was read again", "files", strings.Join(f.files, " "))
	case stamp != f.stamp:
		f.good = false
		slog.Error("the files of "+f.what+" have changed and are invalid: the old one stays in force", "error", ui.OneLine(err))
	}
	f.stamp = stamp
	return f.now
}

// stampOf changes when a file does.
func stampOf(files []string) string {
	s := ""
	for _, f := range files {
		if info, err := os.Stat(f); err == nil {
			s += fmt.Sprintf("%d/%d ", info.ModTime().UnixNano(), info.Size())
		} else {
			s += "none "
		}
	}
	return s
}

// certificateNames describes a listener's certificate in the log, by the prefix of its settings.
var certificateNames = map[string]string{"api_tls": "the API's certificate", "boot_tls": "the boot server's certificate"}

// NewCertificate loads the certificate and key of the listener whose settings have a prefix: api_tls or boot_tls.
func NewCertificate(prefix, cert, key string) (*Watched[*tls.Certificate], error) {
	return watch(certificateNames[prefix], func(files []string) (*tls.Certificate, error) {
		pair, err := textfile.KeyPair(files[0], files[1])
		if err != nil {
			return nil, fmt.Errorf("%s_cert %s and %s_key %s: wanted a certificate and its key in PEM: %w", prefix, files[0], prefix, files[1], err)
		}
		return &pair, nil
	}, cert, key)
}

// GetCertificate adapts c to tls.Config.GetCertificate.
func GetCertificate(c *Watched[*tls.Certificate]) func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	return func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return c.get(), nil }
}
