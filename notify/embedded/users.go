// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package embedded

import (
	"crypto/rand"
	"errors"
	"fmt"

	"github.com/nats-io/nats-server/v2/server"
	"golang.org/x/crypto/bcrypt"

	"ferrite/internal/text/textfile"
)

// ourselves is the conductor's user name. The colon keeps a users file from defining it.
const ourselves = "ferrite:conductor"

// User is a subscriber: its name, and the bcrypt hash of its password.
type User struct{ Name, Hash string }

// ReadUsers reads a file of "user:$2y$..." lines, as "htpasswd -B" writes them. The file is read once.
func ReadUsers(file string) ([]User, error) {
	read, _, err := textfile.ReadUsers(file)
	if err != nil {
		return nil, fmt.Errorf("nats_htpasswd_file: %w", err)
	}
	out := make([]User, len(read))
	for i, u := range read {
		out[i] = User{u.Name, u.Hash}
	}
	return out, nil
}

// admit configures authentication: only the conductor may publish, and users may subscribe. So nobody can forge a message from the
// conductor.
func admit(o *server.Options, users []User) (password string, err error) {
	if len(users) == 0 {
		return "", nil
	}
	password = rand.Text()
	hash, err := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost) // a password of 130 random bits needs no more
	if err != nil {
		return "", err
	}
	o.Users = []*server.User{{Username: ourselves, Password: string(hash)}}
	for _, u := range users {
		if u.Name == "" || u.Hash == "" {
			return "", errors.New("nats: a user without a name or a password")
		}
		o.Users = append(o.Users, &server.User{Username: u.Name, Password: u.Hash, Permissions: &server.Permissions{Publish: &server.SubjectPermission{Deny: []string{">"}}}})
	}
	return password, nil
}

// Login returns the credentials for an in-process publisher; user is empty if the server needs none.
func (s *Server) Login() (user, password string) {
	if s.password == "" {
		return "", ""
	}
	return ourselves, s.password
}

// open admits every client to a server without users and discards its user name: a route change reloads the server's options, which
// disconnects each client whose name is not a configured user.
type open struct{}

var _ server.Authentication = open{}

// helloWait is how many seconds a new client may stay silent under open; a server without any check has no limit.
const helloWait = 10

// Check implements server.Authentication.
func (open) Check(c server.ClientAuthentication) bool {
	if o := c.GetOpts(); o.Username != "" || o.Nkey != "" {
		o.Username, o.Nkey = "", ""
	}
	return true
}
