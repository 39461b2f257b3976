// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"ferrite/client"
	"ferrite/httpapi/tokentext"
)

// loginFile is where "ferrite login" keeps the session for one address, so that no other server gets it.
func loginFile(api *url.URL) (string, error) {
	dir, err := os.UserConfigDir()
	sum := sha256.Sum256([]byte(rootOf(api)))
	return filepath.Join(dir, "ferrite", "logins", api.Hostname()+"-"+hex.EncodeToString(sum[:8])), err
}

// savedLogin returns the session for an address, "" = none.
func savedLogin(api *url.URL) string {
	file, err := loginFile(api)
	if err != nil {
		return ""
	}
	text, _ := os.ReadFile(file)
	return strings.TrimSpace(string(text))
}

// usesSavedLogin reports whether the requests carry the session of "ferrite login".
func (a *API) usesSavedLogin() bool {
	w, err := a.Resolve()
	return err == nil && w.token != "" && Token() == ""
}

// UsesSession reports whether the requests carry a session, saved or from the environment.
func (a *API) UsesSession() bool {
	w, err := a.Resolve()
	return err == nil && strings.HasPrefix(w.token, tokentext.SessionPrefix)
}

// loginFiles returns the files of all addresses in --api.
func (a *Access) loginFiles() (files []string, err error) {
	for _, address := range append([]string{a.Base.String()}, a.fallbacks...) {
		u, err := url.Parse(address)
		if err != nil {
			return nil, err
		}
		file, err := loginFile(u)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

// SaveLogin keeps a session for later commands, in files that only their owner can read.
func (a *Access) SaveLogin(session string) error {
	files, err := a.loginFiles()
	for _, file := range files {
		err = errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o700), WriteFile(file, func(f *os.File) error {
			_, err := f.WriteString(session + "\n")
			return err
		}))
	}
	return err
}

// Sessions returns a client for each session that is saved or in FERRITE_API_TOKEN. Each sends it only to the addresses that it is for.
func (a *Access) Sessions() (clients []*client.Client) {
	addresses := map[string][]string{}
	for _, address := range append([]string{a.Base.String()}, a.fallbacks...) {
		u, _ := url.Parse(address) // Resolve has checked it
		for _, session := range slices.Compact([]string{savedLogin(u), Token()}) {
			if strings.HasPrefix(session, tokentext.SessionPrefix) {
				addresses[session] = append(addresses[session], address)
			}
		}
	}
	for session, at := range addresses {
		clients = append(clients, client.New(at[0], client.WithFallback(at[1:]...), client.WithToken(session),
			client.WithUserAgent(a.agent), client.WithHTTPClient(a.forManyNodes())))
	}
	return clients
}

// ForgetLogin removes the saved session.
func (a *Access) ForgetLogin() error {
	files, err := a.loginFiles()
	for _, file := range files {
		if removeErr := os.Remove(file); !errors.Is(removeErr, fs.ErrNotExist) {
			err = errors.Join(err, removeErr)
		}
	}
	return err
}

// HasOtherLogin reports whether flags or environment hold credentials, which come before a saved session.
func (a *Access) HasOtherLogin() bool { return a.user != "" || Token() != "" }
