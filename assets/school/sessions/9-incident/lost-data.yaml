lights: [redis-primaries, mongo-primary]
title: { en: Three more ways to lose data, ar: ثلاث طرق أخرى لضياع البيانات }
text:
  en: |
    **An empty primary empties its replicas.** A Redis primary without persistence comes back from a crash with no data. If systemd restarts it so quickly that no failover happens, it is still the primary, and its replicas copy its emptiness. Turn persistence on, or do not let such a node restart automatically.

    ::picture emptiness

    **A restored snapshot is ignored.** At startup, Redis loads one source. With the AOF on, that is the AOF, and `dump.rdb` is not read, whatever its date. The example saves a snapshot, changes the value, and restarts a temporary server in both ways.

    ::example which-file

    With the AOF on, today's value is back although yesterday's snapshot is in place. To restore a snapshot by hand, move the old AOF aside, start with `appendonly no`, check the data, and then turn the AOF on in the running server.

    **MongoDB rolls back writes.** A write with `w: 1` is acknowledged before any secondary has it. If the primary then fails and later rejoins, it must undo the writes that only it had. It first saves the affected documents as BSON files in the folder `rollback` of its data directory, where you can read them with `bsondump`. Nothing puts them back automatically. Writes that were acknowledged by a majority are not rolled back.
  ar: |
    **عقدة primary الفارغة تفرغ عقد replica.** عقدة primary التي لا تحفظ على القرص تعود بعد انهيارها بلا بيانات. فإن أعاد systemd تشغيلها بسرعة لا يحدث معها failover بقيت في دورها، ونسخت عقد replica فراغها. فعّل الحفظ على القرص، أو امنع إعادة التشغيل التلقائية لمثل هذه العقدة.

    ::picture emptiness

    **اللقطة المستعادة تُتجاهل.** يحمّل Redis عند بدئه مصدرًا واحدًا. فإن كان AOF مفعّلًا حمّله ولم يقرأ `dump.rdb` مهما كان تاريخه. يحفظ المثال لقطة، ثم يغيّر القيمة، ويعيد تشغيل خادم مؤقت بالطريقتين.

    ::example which-file

    مع تفعيل AOF عادت قيمة اليوم، مع أن لقطة الأمس في مكانها. فلاستعادة لقطة يدويًا انقل ملف AOF القديم جانبًا، وشغّل الخادم مع `appendonly no`، وافحص البيانات، ثم فعّل AOF والخادم يعمل.

    **تلغي MongoDB بعض الكتابات (rollback).** الكتابة مع `w: 1` تُؤكَّد قبل أن تصل إلى أي عضو secondary. فإن تعطل الـ primary عندها ثم عاد لاحقًا وجب أن يلغي الكتابات التي لم تكن إلا عنده. ويحفظ قبل ذلك المستندات المعنية في ملفات BSON، في المجلد `rollback` ضمن مجلد بياناته، وتستطيع قراءتها بالأداة `bsondump`. ولا شيء يعيدها تلقائيًا. أما الكتابات التي أكدتها الأغلبية فلا تُلغى.
mistake:
  en: Emptying the data directory of a former primary to resync it. The rollback files in it may be the only copy of the missing orders, so copy them first.
  ar: إفراغ مجلد بيانات الـ primary السابق لنسخه من جديد. فقد تكون ملفات rollback فيه النسخة الوحيدة من الطلبات المفقودة، فانسخها أولًا.
pictures:
  emptiness:
    caption:
      en: A restart that is faster than the failover spreads the loss to the replica.
      ar: إعادة تشغيل أسرع من الـ failover تنقل الخسارة إلى عقدة replica.
    sequence:
      actors: { s: systemd, p: primary, r: replica }
      steps:
        - { at: p, say: { en: crashes, ar: تنهار }, tone: bad }
        - { at: r, say: { en: still has everything, ar: عندها كل البيانات }, tone: good }
        - { from: s, to: p, say: { en: restarts it at once, ar: يعيد تشغيلها فورًا } }
        - { from: p, to: r, say: { en: full resync of nothing, ar: مزامنة كاملة بلا بيانات }, tone: warn }
        - { at: r, say: { en: is empty too, ar: صارت فارغة أيضًا }, tone: bad }
examples:
  which-file:
    shell: |
      r() { redis-cli -s temp.sock "$@"; }
      start() {
        redis-server --port 0 --unixsocket temp.sock --appendonly $1 > log &
        until r PING 2>&1 | grep -q PONG; do sleep 0.1; done
      }
      start yes
      printf 'SET version yesterday\nSAVE\nSET version today\n' | r > /dev/null
      r SHUTDOWN NOSAVE; wait

      for appendonly in yes no; do
        start $appendonly
        echo "appendonly $appendonly: $(r GET version)"
        r SHUTDOWN NOSAVE; wait
      done
    expect: ['^appendonly yes: today', '^appendonly no: yesterday']
