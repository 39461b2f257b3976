// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"testing"
)

// TestFirmwareThatBootsByHTTPGetsIPXE: that is where the lines for dnsmasq send it.
func TestFirmwareThatBootsByHTTPGetsIPXE(t *testing.T) {
	cfg := settings(t)
	cfg.Boot.Listen, cfg.Boot.Folders = "127.0.0.1:0", []string{t.TempDir(), t.TempDir()}
	if err := os.WriteFile(filepath.Join(cfg.Boot.Folders[1], "snponly.efi"), []byte("MZ"), 0o600); err != nil {
		t.Fatal(err)
	}
	c := start(t, cfg)
	res, err := http.Get(c.bootURL + "/boot/ipxe.efi")
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	if text, err := io.ReadAll(res.Body); err != nil || res.StatusCode != http.StatusOK || string(text) != "MZ" {
		t.Errorf("%d %q %v", res.StatusCode, text, err)
	}
}

// TestAStalledDownloadDoesNotFailTheShutdown: machines hang or lose power in the middle of a download.
func TestAStalledDownloadDoesNotFailTheShutdown(t *testing.T) {
	cfg := settings(t)
	cfg.Boot.Listen, cfg.Boot.Folders = "127.0.0.1:0", []string{t.TempDir()}
	file := filepath.Join(cfg.Boot.Folders[0], "snponly.efi")
	if err := errors.Join(os.WriteFile(file, nil, 0o600), os.Truncate(file, 256<<20)); err != nil { // more than sockets buffer
		t.Fatal(err)
	}
	c := start(t, cfg)
	res, err := http.Get(c.bootURL + "/boot/ipxe.efi")
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	stop(t, c)
	if n, err := io.Copy(io.Discard, res.Body); err == nil {
		t.Errorf("an ended conductor has served all %d bytes", n)
	}
}
