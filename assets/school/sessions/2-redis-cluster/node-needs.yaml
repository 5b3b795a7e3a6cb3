minutes: 6
lights: [redis-primaries, redis-replicas]
title: { en: What a node needs, ar: ما تحتاج إليه العقدة }
text:
  en: |
    A cluster node is an ordinary `redis-server` with a few more settings. Each node gets a folder of its own with a file like this one, and you start it there with `redis-server redis.conf`.

    ::example node-conf

    `cluster-enabled` turns on cluster mode. In the file that `cluster-config-file` names, the node records its id and its view of the cluster. Redis writes that file itself, and two nodes can never share it. `cluster-node-timeout` is the number of milliseconds after which a silent node is suspected. It should be the same on all nodes.

    A node listens on two ports. Clients use the first. The nodes talk to each other on the second, the **cluster bus**, which by default is the first plus 10,000. If nodes answer `PING` but cannot join each other, a firewall is usually blocking the bus.

    ::picture ports

    Memory is empty after a restart. Keeping the data on disk is called **persistence**, and Redis has two kinds:

    - **RDB** is a snapshot of all data, in `dump.rdb`. A crash loses everything that was written since the last snapshot, which may be many minutes.
    - **AOF** (append-only file) is a log of every write. `appendfsync` says when it is forced to disk: at each write (`always`), once a second (`everysec`), or when the operating system chooses (`no`). With `everysec`, a power cut loses about one second of writes.
  ar: |
    عقدة الـ cluster هي برنامج `redis-server` المعتاد مع بضعة إعدادات إضافية. لكل عقدة مجلد خاص فيه ملف كالتالي، وتشغّلها من داخله بالأمر `redis-server redis.conf`.

    ::example node-conf

    يفعّل `cluster-enabled` وضع cluster. وتسجّل العقدة معرّفها وما تعرفه عن الـ cluster في الملف الذي يسمّيه `cluster-config-file`. يكتب Redis هذا الملف بنفسه، ولا يمكن أن تتشاركه عقدتان. أما `cluster-node-timeout` فهو المدة بالملّي ثانية التي يُشتبه بعدها في العقدة الصامتة، وينبغي أن يتطابق في كل العقد.

    تستمع العقدة على منفذين. يستخدم العملاء الأول، وتتخاطب العقد على الثاني، واسمه **cluster bus**، ورقمه افتراضيًا رقم الأول زائد 10000. فإذا ردّت العقد على `PING` ولم تستطع الانضمام بعضها إلى بعض، فالغالب أن جدارًا ناريًا يحجب هذا المنفذ.

    ::picture ports

    تفرغ الذاكرة عند إعادة التشغيل. و**الحفظ على القرص** (persistence) في Redis نوعان:

    - **RDB** لقطة لكل البيانات في الملف `dump.rdb`. ويضيع عند العطل كل ما كُتب بعد آخر لقطة، وقد يكون ذلك دقائق كثيرة.
    - **AOF** سجل لكل كتابة. ويحدد `appendfsync` متى يُثبَّت على القرص: مع كل كتابة (`always`)، أو مرة كل ثانية (`everysec`)، أو حين يقرر نظام التشغيل (`no`). ومع `everysec` يضيع بانقطاع الكهرباء نحو ثانية واحدة من الكتابات.
mistake:
  en: |
    Starting six nodes from one folder and changing only the port. They need different cluster configuration files, and even then they overwrite each other's `dump.rdb`. Give each node its own folder.
  ar: |
    تشغيل ست عقد من مجلد واحد مع تغيير المنفذ فقط. تحتاج كل عقدة إلى ملف إعدادات cluster مختلف، وحتى مع ذلك تكتب كل منها فوق ملف `dump.rdb` للأخرى. أعطِ كل عقدة مجلدها.
slides:
  - example: node-conf
    say:
      en: A cluster node is an ordinary `redis-server` with a few more settings, and a folder of its own.
      ar: عقدة الـ cluster هي `redis-server` عادي مع بضعة إعدادات إضافية ومجلد خاص بها.
  - picture: ports
    title: { en: A node has two ports, ar: للعقدة منفذان }
    say:
      en: If nodes answer `PING` but cannot join each other, a firewall is usually blocking the **cluster bus**.
      ar: إذا ردّت العقد على `PING` ولم تتصل ببعضها، فالغالب أن جدار حماية يحجب الـ **cluster bus**.
  - boxes:
      rows:
        - a: { en: "RDB\na snapshot of all data", ar: "RDB\nلقطة لكل البيانات" }
          b: { en: "AOF\na log of every write", ar: "AOF\nسجل بكل كتابة" }
        - c: { say: { en: A crash may lose minutes of writes, ar: قد تضيع دقائق عند الانهيار }, tone: bad }
          d: { say: { en: 'With everysec, about a second is lost', ar: مع everysec تضيع نحو ثانية }, tone: good }
      arrows: [{ from: a, to: c }, { from: b, to: d }]
    title: { en: Two ways to survive a restart, ar: طريقتان لحفظ البيانات }
    say:
      en: Memory is empty after a restart. Keeping the data on disk is called **persistence**.
      ar: تفرغ الذاكرة بعد إعادة التشغيل. ولا تبقى البيانات إلا **بالحفظ على القرص**.
notes:
  en: |
    Ask which ports a firewall must open for a node on 6379. They are 6379 for clients and the other nodes, and 16379 between the nodes. Add that a node on a real network also needs a bind address and a password, which the lab leaves out.
  ar: |
    اسأل: أي المنافذ يجب أن يفتحها الجدار الناري لعقدة على المنفذ 6379؟ المنفذ 6379 للعملاء وبقية العقد، والمنفذ 16379 بين العقد. وأضف أن العقدة على شبكة حقيقية تحتاج أيضًا إلى عنوان استماع وكلمة مرور، والمختبر يستغني عنهما.
pictures:
  ports:
    caption:
      {
        en: 'Clients use the first port, and the nodes watch each other on the bus.',
        ar: يستخدم العملاء المنفذ الأول، وتراقب العقد بعضها بعضًا عبر الـ cluster bus.,
      }
    boxes:
      rows:
        - { app: { en: Client, ar: العميل } }
        - { a: redis-1, b: redis-2 }
      arrows:
        - { from: app, to: a, say: '7000' }
        - { from: app, to: b, say: '7001' }
        - { from: a, to: b, say: '17001', dashed: true }
examples:
  node-conf:
    name: redis.conf
    file: |
      port 7000
      cluster-enabled yes
      cluster-config-file nodes.conf
      cluster-node-timeout 5000
      appendonly yes
      appendfsync everysec
    check: |
      redis-server redis.conf --bind 127.0.0.1 --port {{listen.port}} --cluster-enabled no > log &
      until redis-cli -p {{listen.port}} PING > /dev/null 2>&1; do kill -0 $! || exit 1; sleep 0.1; done
      redis-cli -p {{listen.port}} CONFIG GET cluster-node-timeout
      redis-cli -p {{listen.port}} SHUTDOWN NOSAVE
      wait
    expect: ['^5000']
