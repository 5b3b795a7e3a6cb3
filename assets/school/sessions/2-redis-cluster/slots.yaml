minutes: 8
lights: [redis-primaries]
title: { en: Slots divide the keys, ar: الـ slots تقسم المفاتيح }
text:
  en: |
    Every client must be able to find a key without asking around. A cluster therefore has 16,384 numbered **hash slots**. The slot of a key is a checksum of its name (CRC16), modulo 16,384, so every client computes the same number. Each slot belongs to exactly one primary, and a key lives on that primary and on its replicas.

    ::picture ranges

    Why not divide the keys by the number of nodes directly? Because adding a node would then change the place of most keys. With slots, a key keeps its slot for ever, and only the owner of some slots changes. When the data outgrows the cluster, you add a primary and move slots to it. More replicas would add no room.

    The example computes the slots of two keys, and then asks `redis-1` for the second.

    ::example moved

    Slot 12963 belongs to the third primary. A node never forwards a command. It replies `MOVED`, with the slot and the address of its owner. A cluster client repeats the command there and updates its map of the slots, so that its next request goes straight to the right node. `redis-cli` follows such redirections when you start it with `-c`.

    A command with several keys works only if they are all in one slot. Otherwise it fails with `CROSSSLOT`. You can arrange that with a **hash tag**: if a name contains a part in the braces `{` and `}`, only that part is hashed.

    ::example tags

    The first `MGET` names keys in two slots and is refused. With the tag `{7}`, both keys have the same slot, and the commands succeed.
  ar: |
    يجب أن يستطيع كل عميل العثور على المفتاح دون أن يسأل العقد واحدة واحدة. لذلك في الـ cluster خانات مرقّمة اسمها **hash slots**، وعددها 16384. ورقم الـ slot هو باقي قسمة بصمة اسم المفتاح (CRC16) على 16384، فيصل كل العملاء إلى الرقم نفسه. ولكل slot مالك واحد من عقد primary، ويقع المفتاح على تلك العقدة وعلى عقد replica التابعة لها.

    ::picture ranges

    لماذا لا تُقسم المفاتيح على عدد العقد مباشرة؟ لأن إضافة عقدة ستغيّر عندئذ مكان معظم المفاتيح. أما هنا فيبقى المفتاح في الـ slot نفسه دائمًا، ولا يتغير إلا مالك بعض الـ slots. فإذا ضاق الـ cluster بالبيانات أضفت عقدة primary ونقلت إليها slots. وزيادة عقد replica لا تزيد السعة.

    يحسب المثال الـ slot لمفتاحين، ثم يطلب الثاني من `redis-1`.

    ::example moved

    الـ slot رقم 12963 تملكه عقدة primary الثالثة. والعقدة لا تمرّر الأمر إلى غيرها، بل ترد بـ `MOVED` ومعه رقم الـ slot وعنوان مالكه. فيعيد العميل الأمر هناك ويحدّث خريطة الـ slots عنده، ليذهب طلبه التالي إلى العقدة الصحيحة مباشرة. ويتبع `redis-cli` هذه الإحالات إذا شغّلته بالخيار `-c`.

    الأمر الذي يذكر عدة مفاتيح لا يعمل إلا إذا كانت كلها في slot واحد، وإلا فشل بالخطأ `CROSSSLOT`. وتضمن ذلك باستخدام **hash tag**: فإذا كان في الاسم جزء بين القوسين `{` و`}` حُسب الـ slot من هذا الجزء وحده.

    ::example tags

    يذكر أمر `MGET` الأول مفتاحين يقع كل منهما في slot مختلف، فيُرفض. ومع الوسم `{7}` يقع المفتاحان في slot واحد، فتنجح الأوامر.
mistake:
  en: |
    Connecting to a cluster with a client that is not in cluster mode. About a third of the commands work and the rest fail with `MOVED`, which looks like a random fault.
  ar: |
    الاتصال بالـ cluster بعميل لا يعمل في وضع cluster. ينجح نحو ثلث الأوامر ويفشل الباقي بالخطأ `MOVED`، فيبدو العطل عشوائيًا.
slides:
  - picture: ranges
    say:
      en: The name of a key decides its **slot**, one of 16,384. Each slot belongs to exactly one primary.
      ar: اسم المفتاح يحدد الـ **slot** الذي يقع فيه، وهو واحد من 16384. ولكل slot عقدة primary واحدة تملكه.
  - lab: slots
    title: { en: 'Who owns the slots now?', ar: من يملك الـ slots الآن؟ }
    say:
      en: A key keeps its slot for ever. When the cluster grows, only the owner of some slots changes.
      ar: يبقى المفتاح في الـ slot نفسه دائمًا. وحين يكبر الـ cluster لا يتغير إلا مالك بعض الـ slots.
  - example: moved
    title: { en: The wrong node answers MOVED, ar: العقدة الخطأ ترد بـ MOVED }
    say:
      en: A node never forwards a command. It names the owner, and the client asks there and updates its map.
      ar: العقدة لا تمرّر الأمر. بل تذكر المالك، فيسأله العميل ويحدّث خريطته.
  - example: tags
    title: { en: Hash tags keep keys together, ar: الـ hash tag يجمع المفاتيح }
    say:
      en: The keys of one command must share a slot. If a name has a part between `{` and `}`, only that part is hashed.
      ar: يجب أن تقع مفاتيح الأمر الواحد في slot واحد. وإذا كان في الاسم جزء بين `{` و`}` حُسب الـ slot منه وحده.
notes:
  en: |
    Open the slot map under Redis, where each colour is a primary, and look up a key that a trainee invents. Before the first example, ask who owns slot 935 and who owns 12963: the first and the third primary. Ask whether MOVED means that something is broken. It does not; it is how clients learn the map.
  ar: |
    افتح «خريطة الـ slots» في شاشة Redis، وفيها لكل عقدة primary لون، وابحث عن مفتاح يقترحه أحد المتدربين. قبل المثال الأول اسأل: من يملك الـ slot رقم 935، ومن يملك رقم 12963؟ عقدة primary الأولى، ثم الثالثة. واسأل: هل يدل الرد MOVED على عطل؟ لا، فبه يتعلم العملاء الخريطة.
pictures:
  ranges:
    caption:
      {
        en: 'In a new cluster, three primaries own a third of the slots each.',
        ar: في الـ cluster الجديد تملك كل من عقد primary الثلاث ثلث الـ slots.,
      }
    bars:
      - parts:
          [
            { size: 5461, say: 'redis-1: 0-5460' },
            { size: 5462, say: 'redis-2: 5461-10922' },
            { size: 5461, say: 'redis-3: 10923-16383' },
          ]
examples:
  moved:
    redis: |
      CLUSTER KEYSLOT lesson:tea
      CLUSTER KEYSLOT lesson:note
      GET lesson:note
    follow: false
    fails: true
    expect: ['\(integer\) 935', 'MOVED 12963 ']
  tags:
    redis: |
      MGET lesson:cart:7 lesson:user:7
      MSET lesson:cart:{7} "2 items" lesson:user:{7} Salma
      MGET lesson:cart:{7} lesson:user:{7}
    tidy: DEL lesson:cart:{7} lesson:user:{7}
    fails: true
    expect: [CROSSSLOT, '2\) "Salma"']
