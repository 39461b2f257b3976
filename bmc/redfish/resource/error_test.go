// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package resource

import (
	"strings"
	"testing"
)

func TestTheReasonOfABMCIsKept(t *testing.T) {
	const change = `{"error":{"code":"Base.1.8.PasswordChangeRequired","@Message.ExtendedInfo":[{"MessageId":"Base.1.8.PasswordChangeRequired",
		"Message":"The password of this account must be changed first.","Severity":"Critical","MessageArgs":["/Accounts/2"]}]}}`
	echo := func(secret, args string) string {
		return `{"error":{"@Message.ExtendedInfo":[{"MessageId":"Base.1.8.PropertyValueFormatError","Message":"The value ` + secret +
			` is wrong.","Severity":"Warning","MessageArgs":[` + args + `]},{"MessageId":"Base.1.8.Other","Message":"Try again."}]}}`
	}
	for _, c := range []struct{ name, body, secret, want, never, mentions string }{
		{
			name: "at a property", want: "GeneralError: It is required.", mentions: "TransferProtocolType",
			body: `{"TransferProtocolType@Message.ExtendedInfo":[{"MessageId":"Base.1.8.PropertyMissing","Message":"It is required."}]}`,
		},
		{name: "at the top", body: `{"@Message.ExtendedInfo":[{"MessageId":"Base.1.8.ResourceInUse","Message":"In use."}]}`, want: ": In use.", mentions: "ResourceInUse"},
		{name: "as plain text", body: "Too many sessions\r\n", want: ": Too many sessions Extended"},
		{name: "as a string", body: `{"error":"locked"}`, want: ": locked Extended"},
		{name: "plain text with the password", body: "bad login s3cret", secret: "s3cret", want: masked, never: "s3cret"},
		{name: "the password is a word of the message", body: change, secret: "password", want: "PasswordChangeRequired: The password of this", never: masked},
		{name: "the password is a word of the id", body: change, secret: "Password", want: "PasswordChangeRequired: The password of this", never: masked},
		{name: "an ordinary word is quoted", body: echo("password", `"password"`), secret: "password", want: "FormatError: ******; Base.1.8.Other: Try again.", never: "password"},
		{name: "the password is quoted without an argument", body: echo("s3cret", ""), secret: "s3cret", want: "FormatError: ******", never: "s3cret"},
	} {
		err := NewError("POST", "/a", 400, []byte(c.body), c.secret)
		if text := err.Error(); !strings.Contains(text, c.want) || c.never != "" && strings.Contains(text, c.never) || !Mentions(err, c.mentions) {
			t.Errorf("%s: %s", c.name, text)
		}
	}
}
