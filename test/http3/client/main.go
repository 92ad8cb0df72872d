// An HTTP/3 client for the tests. Each line of its input is a command in JSON, and gets one line with the same id.
// It ends with its input.
package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/http3"
)

// Only ends a command that would otherwise stall a test.
const timeout = 40 * time.Second

type target struct {
	Address, From, Servername, Cert, Key string
	Port                                 int
	// The connection whose TLS session it tries to resume, with early data if the session allows that.
	Resumes int
}

type message struct {
	Method, Host, Path, Body string
	Headers                  [][2]string
	HidesLength              bool
}

// A command opens the connection, sends a message on it, or else closes it.
type command struct {
	ID, Connection int
	Open           *target
	Send           *message
}

type result struct {
	ID            int         `json:"id"`
	Error         string      `json:"error,omitempty"`
	Peer          string      `json:"peer,omitempty"`
	IsResumed     bool        `json:"isResumed"`
	UsedEarlyData bool        `json:"usedEarlyData"`
	Status        int         `json:"status"`
	Headers       http.Header `json:"headers,omitempty"`
	Text          string      `json:"text"`
}

var connections, sessions sync.Map

// Unlike the standard cache, it offers a session under any name.
type sessionCache struct{ from, to int }

func (cache sessionCache) Get(string) (*tls.ClientSessionState, bool) {
	value, _ := sessions.Load(cache.from)
	session, isFound := value.(*tls.ClientSessionState)
	return session, isFound
}

func (cache sessionCache) Put(_ string, session *tls.ClientSessionState) {
	if session != nil {
		sessions.Store(cache.to, session)
	}
}

func open(ctx context.Context, id int, to *target) (result, error) {
	address := &net.UDPAddr{IP: net.ParseIP(to.Address), Port: to.Port}
	if !address.IP.IsLoopback() {
		return result{}, errors.New("the address must be on loopback")
	}
	config := &tls.Config{
		ServerName:         to.Servername,
		NextProtos:         []string{http3.NextProtoH3},
		InsecureSkipVerify: true,
		ClientSessionCache: sessionCache{from: to.Resumes, to: id},
	}
	if to.Cert != "" {
		pair, err := tls.X509KeyPair([]byte(to.Cert), []byte(to.Key))
		if err != nil {
			return result{}, err
		}
		// Go would withhold a certificate of a CA that the server does not name.
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &pair, nil }
	}
	socket, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.ParseIP(to.From)})
	if err != nil {
		return result{}, err
	}
	transport := &quic.Transport{Conn: socket}
	conn, err := transport.DialEarly(ctx, address, config, &quic.Config{KeepAlivePeriod: 10 * time.Second})
	if err != nil {
		socket.Close()
		return result{}, err
	}
	context.AfterFunc(conn.Context(), func() { socket.Close() })
	select {
	case <-conn.HandshakeComplete():
	case <-conn.Context().Done():
		return result{}, context.Cause(conn.Context())
	}
	connections.Store(id, (&http3.Transport{DisableCompression: true}).NewClientConn(conn))
	state := conn.ConnectionState()
	peer := state.TLS.PeerCertificates[0].Subject.String()
	return result{Peer: peer, IsResumed: state.TLS.DidResume, UsedEarlyData: state.Used0RTT}, nil
}

func send(ctx context.Context, client *http3.ClientConn, sent *message) (result, error) {
	// An opaque URL keeps the spelling of the path, and the nil value keeps Go from adding that header.
	address := &url.URL{Scheme: "https", Host: sent.Host, Opaque: "//" + sent.Host + sent.Path}
	request := &http.Request{Method: sent.Method, URL: address, Header: http.Header{"User-Agent": nil}}
	for _, header := range sent.Headers {
		request.Header.Add(header[0], header[1])
	}
	if sent.Body != "" {
		request.Body = io.NopCloser(strings.NewReader(sent.Body))
		if !sent.HidesLength {
			request.ContentLength = int64(len(sent.Body))
		}
	}
	response, err := client.RoundTrip(request.WithContext(ctx))
	if err != nil {
		return result{}, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return result{Status: response.StatusCode, Headers: response.Header, Text: string(body)}, err
}

func run(given command) (result, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	if given.Open != nil {
		return open(ctx, given.Connection, given.Open)
	}
	value, _ := connections.Load(given.Connection)
	client, isOpen := value.(*http3.ClientConn)
	if !isOpen {
		return result{}, errors.New("the connection is not open")
	}
	if given.Send != nil {
		return send(ctx, client, given.Send)
	}
	connections.Delete(given.Connection)
	return result{}, client.CloseWithError(quic.ApplicationErrorCode(http3.ErrCodeNoError), "")
}

func main() {
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	var writing sync.Mutex
	for {
		var given command
		if input.Decode(&given) != nil {
			return
		}
		go func() {
			answer, err := run(given)
			answer.ID = given.ID
			if err != nil {
				answer.Error = err.Error()
			}
			writing.Lock()
			defer writing.Unlock()
			output.Encode(answer)
		}()
	}
}
