// Holds as many MiB as its argument says, in arrays of 1 KiB. It replaces some all the time, so dead ones lie among the live ones.
public class Holder {
    public static void main(String[] args) throws Exception {
        byte[][] held = new byte[Integer.parseInt(args[0]) * 1024][];
        for (int i = 0; i < held.length; i++) held[i] = new byte[1024 - 16];
        if (Boolean.getBoolean("compress")) new Thread(Holder::compress).start();
        System.out.println("ready");
        java.util.Random random = new java.util.Random(1);
        while (true) {
            for (int i = 0; i < held.length / 100; i++) held[random.nextInt(held.length)] = new byte[1024 - 16];
            Thread.sleep(20);
        }
    }

    // Native code holds these arrays nearly all the time.
    static void compress() {
        byte[] in = new byte[1 << 19], out = new byte[1 << 19];
        new java.util.Random(1).nextBytes(in);
        for (java.util.zip.Deflater d = new java.util.zip.Deflater(); ; d.reset()) {
            d.setInput(in);
            d.deflate(out);
        }
    }
}
