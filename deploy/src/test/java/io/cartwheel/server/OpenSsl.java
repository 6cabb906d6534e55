package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;

/** Certificates and keys as operators make them. {@code ca} has issued all but the foreign ones. */
public record OpenSsl(Path directory) {
  private static final String SCRIPT =
      """
      ec="-newkey ec -pkeyopt ec_paramgen_curve:P-256"
      root() { openssl req -x509 $ec -nodes -days 90 -subj /CN=$1 -keyout $1.key -out $1.crt; }
      issue() { # name, issuer, days, extension, kind of key
        echo "$4" >extension
        openssl req ${5:-$ec} -nodes -subj /CN=$1 -keyout $1.key |
          openssl x509 -req -CA $2.crt -CAkey $2.key -days $3 -extfile extension -out $1.crt
      }
      here=subjectAltName=IP:127.0.0.1
      root ca
      root self
      issue node ca 30 $here
      issue renewed ca 60 $here
      issue rsa ca 30 $here "-newkey rsa:2048"
      issue edwards ca 30 $here "-newkey ed25519"
      issue expired ca -1 $here
      issue elsewhere ca 30 subjectAltName=DNS:elsewhere
      issue foreign self 30 $here
      issue middle ca 10 basicConstraints=CA:true
      issue leaf middle 30 $here
      cat leaf.crt middle.crt >chain.crt
      cat middle.crt leaf.crt >reversed.crt
      cat leaf.crt self.crt >broken.crt
      cat leaf.crt ca.crt self.crt middle.crt >unordered.crt
      { cat self.crt; printf '\\357\\273\\277'; cat middle.crt ca.crt; } >joined.crt
      { openssl genpkey -genparam -algorithm DH -pkeyopt group:ffdhe2048; cat node.key; } >dh.key
      openssl req -x509 -key node.key -subj / -addext $here -out nameless.crt
      openssl ec -in node.key -param_enc explicit -out explicit.key
      issue koblitz ca 30 $here "-newkey ec -pkeyopt ec_paramgen_curve:secp256k1"
      head -n 3 node.crt >cut.crt
      openssl x509 -in node.crt -outform DER -out der.crt
      openssl rsa -in rsa.key -traditional -out pkcs1.key
      openssl rsa -in rsa.key -traditional -aes128 -passout pass:pw -out pkcs1-encrypted.key
      { openssl ecparam -name P-256; openssl ec -in node.key; } >sec1.key
      openssl pkcs8 -topk8 -in node.key -passout pass:pw -out encrypted.key
      """;

  public static OpenSsl makeIn(Path directory) throws IOException, InterruptedException {
    Process shell =
        new ProcessBuilder("sh", "-ec", SCRIPT)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, shell.waitFor(), output);
    return new OpenSsl(directory);
  }

  public String path(String file) {
    return directory.resolve(file).toString();
  }
}
