// Package dial connects franz-go clients to a broker that is killed while they talk to it.
package dial

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// Patient makes a client try again when the broker dies before its first answer on a connection. By itself franz-go
// takes the end of such a connection for a wrong TLS or SASL setting and gives up its records; a reset it retries.
func Patient() kgo.Opt {
	dialer := net.Dialer{Timeout: 10 * time.Second}
	return kgo.Dialer(func(ctx context.Context, network, host string) (net.Conn, error) {
		connection, err := dialer.DialContext(ctx, network, host)
		if err != nil {
			return nil, err
		}
		if authority == "" {
			return resetAtEnd{connection}, nil
		}
		name, _, _ := net.SplitHostPort(host)
		encrypted := tls.Client(connection, &tls.Config{RootCAs: trusted(), ServerName: name})
		if err := encrypted.HandshakeContext(ctx); err != nil {
			connection.Close()
			return nil, err
		}
		return resetAtEnd{encrypted}, nil
	})
}

// The file with the authority of a cluster whose clients encrypt and log in, with SCRAM-SHA-512; see test/support/system/secured.ts.
var authority = os.Getenv("COMPAT_AUTHORITY")

// Login has what clients of such a cluster need besides Patient; of other clusters, nothing.
func Login() []kgo.Opt {
	if authority == "" {
		return nil
	}
	login := scram.Auth{User: os.Getenv("COMPAT_USER"), Pass: os.Getenv("COMPAT_PASSWORD")}
	return []kgo.Opt{kgo.SASL(login.AsSha512Mechanism())}
}

var trusted = sync.OnceValue(func() *x509.CertPool {
	pem, err := os.ReadFile(authority)
	if err != nil {
		panic(err)
	}
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(pem)
	return pool
})

// resetAtEnd reports the end of a connection as a reset.
type resetAtEnd struct{ net.Conn }

func (c resetAtEnd) Read(buffer []byte) (int, error) {
	n, err := c.Conn.Read(buffer)
	if errors.Is(err, io.EOF) {
		err = &net.OpError{Op: "read", Net: "tcp", Addr: c.RemoteAddr(), Err: os.NewSyscallError("read", syscall.ECONNRESET)}
	}
	return n, err
}
