package io.cartwheel.cluster.transport.handshake;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The HMACs of one text under each of a node's secrets, one after the other. */
final class Macs {
  private static final String ALGORITHM = "HmacSHA256";
  private static final int MAC_BYTES = 32;

  private Macs() {}

  static byte[] of(List<String> secrets, byte[] text) {
    ByteWriter out = new ByteWriter();
    try {
      for (String secret : secrets) {
        Mac mac = Mac.getInstance(ALGORITHM);
        // The JDK refuses an empty key. HMAC pads keys with zeros, so a zero is the same key.
        mac.init(
            new SecretKeySpec(secret.isEmpty() ? new byte[1] : secret.getBytes(UTF_8), ALGORITHM));
        out.writeRaw(mac.doFinal(text));
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + ALGORITHM, e);
    }
    return out.toByteArray();
  }

  /** Takes the same time whatever the macs are. */
  static boolean haveOneInCommon(byte[] one, byte[] other) {
    boolean found = false;
    for (int i = 0; i < one.length; i += MAC_BYTES) {
      for (int j = 0; j < other.length; j += MAC_BYTES) {
        found |=
            MessageDigest.isEqual(
                Arrays.copyOfRange(one, i, i + MAC_BYTES),
                Arrays.copyOfRange(other, j, j + MAC_BYTES));
      }
    }
    return found;
  }

  /** The macs that make up the rest of a frame. */
  static byte[] read(ByteReader in) {
    byte[] macs = in.readRaw(in.remaining());
    if (macs.length % MAC_BYTES != 0 || macs.length > PeerSecurity.MAX_SECRETS * MAC_BYTES) {
      throw new MalformedException("a mac of " + macs.length + " bytes");
    }
    return macs;
  }
}
