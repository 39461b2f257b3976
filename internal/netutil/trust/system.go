// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package trust

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"

	"ferrite/internal/text/textfile"
)

// edition stands for the time from one Reload to the next.
type edition struct{ system func() *x509.CertPool }

var current atomic.Pointer[edition] // nil until the first Reload

// Reload has all authorities read again at their next use.
func Reload() { current.Store(&edition{sync.OnceValue(readSystem)}) }

// System returns the host's authorities for tls.Config.RootCAs; nil = those of crypto/x509 apply.
func System() *x509.CertPool {
	if e := current.Load(); e != nil {
		return e.system()
	}
	return nil
}

// bundles are the files in which Linux distributions keep their authorities. The first that exists counts.
var bundles = []string{
	"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
	"/etc/pki/tls/cacert.pem", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/cert.pem",
}

// readSystem looks where crypto/x509 does.
func readSystem() *x509.CertPool {
	if runtime.GOOS != "linux" {
		return nil
	}

	bundle := os.Getenv("SSL_CERT_FILE")
	for _, file := range bundles {
		if _, err := os.Stat(file); err == nil {
			bundle = cmp.Or(bundle, file)
		}
	}
	folders := filepath.SplitList(cmp.Or(os.Getenv("SSL_CERT_DIR"), "/etc/ssl/certs:/etc/pki/tls/certs"))

	pool, _ := Read(bundle, folders...) // nil is the fallback
	return pool
}

// ErrNone says that Read has found no authority.
var ErrNone = errors.New("found none that can be read")

const mostFiles = 1024 // of one folder

// Read returns the authorities in files and folders, and skips all other content.
func Read(path string, more ...string) (*x509.CertPool, error) {
	var files []string
	for _, place := range append([]string{path}, more...) {
		files = append(files, place)
		entries, _ := os.ReadDir(place) // a file has none
		for _, entry := range entries[:min(len(entries), mostFiles)] {
			files = append(files, filepath.Join(place, entry.Name()))
		}
	}

	pool, found := x509.NewCertPool(), false
	for _, file := range files {
		if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
			continue
		}
		b, _ := textfile.ReadBytes(file)
		// In a bundle of joined files, a mark would hide the certificate behind it.
		if pool.AppendCertsFromPEM(bytes.ReplaceAll(textfile.Decode(b), []byte(textfile.Mark), nil)) {
			found = true
		}
	}
	if !found {
		return nil, fmt.Errorf("wanted PEM certificates in %s, %w", path, ErrNone)
	}
	return pool, nil
}
