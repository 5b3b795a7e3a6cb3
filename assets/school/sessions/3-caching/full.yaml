minutes: 6
lights: [apps]
title: { en: When the cache is full, ar: حين يمتلئ الـ cache }
text:
  en: |
    Without a limit, L1 grows until the process runs out of memory. With a limit, a new entry has to push an old one out, which is called **eviction**. The usual rule is **LRU** (least recently used): evict the entry that nobody has used for the longest time. It works because what was used recently tends to be used again.

    ::picture lru

    You need no timestamps for this, because a `Map` remembers the order in which its keys were added. Two facts turn that into LRU:

    - `map.keys().next().value` is the first key, and so the oldest.
    - Setting a key that exists changes its value but not its place. To move a key to the end, delete it and set it again.

    A shop's row of recently viewed products is the same problem. It shows the last three products that a visitor opened, without duplicates.

    ::example recently-viewed

    Viewing tea again moves it to the end and removes nothing, because the list has not grown. When dates arrive, honey is the oldest and leaves, although tea was added before it.

    Note the order of the steps: add first, and evict only if the size is then above the limit. In a cache, a read is a use just as a write is, so both must move the key to the end.
  ar: |
    من دون حد ينمو L1 حتى تنفد ذاكرة العملية. ومع وجود حد لا بد أن يُخرج العنصر الجديد عنصرًا قديمًا، وهذا هو الـ **eviction**. والقاعدة المعتادة هي **LRU**، أي حذف العنصر الذي مضت أطول مدة على آخر استخدام له. وهي ناجحة لأن ما استُخدم قريبًا يغلب أن يُستخدم من جديد.

    ::picture lru

    لا تحتاج لذلك إلى تسجيل الأوقات، لأن `Map` يتذكر ترتيب إضافة مفاتيحه. وتكفي معلومتان لتحويل ذلك إلى LRU:

    - يعطي `map.keys().next().value` المفتاح الأول، أي الأقدم.
    - الكتابة إلى مفتاح موجود تغيّر قيمته ولا تغيّر مكانه. ولنقل مفتاح إلى النهاية احذفه ثم أضفه من جديد.

    وقائمة «شاهدتها مؤخرًا» في المتاجر هي المسألة نفسها. فهي تعرض آخر ثلاثة منتجات فتحها الزائر، دون تكرار.

    ::example recently-viewed

    مشاهدة الشاي مرة ثانية تنقله إلى النهاية ولا تحذف شيئًا، لأن القائمة لم تكبر. وحين يأتي التمر يكون العسل هو الأقدم فيخرج، مع أن الشاي أضيف قبله.

    لاحظ ترتيب الخطوات: أضف أولًا، ولا تحذف إلا إذا تجاوز الحجم الحد بعد الإضافة. وفي الـ cache تُعدّ القراءة استخدامًا كالكتابة، فيجب أن تنقل كلتاهما المفتاح إلى النهاية.
mistake:
  en: |
    Evicting before storing whenever the cache is full. If the key was already there, the cache does not grow, and another entry has been thrown out for nothing.
  ar: |
    الحذف قبل التخزين كلما كان الـ cache ممتلئًا. فإن كان المفتاح موجودًا أصلًا لم يكبر الـ cache، وتكون قد أخرجت عنصرًا آخر بلا سبب.
slides:
  - picture: lru
    say:
      en: A new entry pushes an old one out, which is **eviction**. **LRU** evicts the one that was unused for the longest time.
      ar: القيمة الجديدة تُخرج قيمة قديمة، وهذا هو **eviction**. وتُخرج قاعدة **LRU** أطول القيم بقاءً بلا استخدام.
  - example: recently-viewed
    title: { en: A Map remembers the order, ar: الـ Map يتذكر الترتيب }
    say:
      en: The first key is the oldest. To move a key to the end, delete it and set it again.
      ar: المفتاح الأول هو الأقدم. ولنقل مفتاح إلى الآخر احذفه ثم أضفه من جديد.
notes:
  en: |
    Play it with cards and room for three. Write A, B and C, read A, then write D, and ask which card goes. It is B. Then ask which would go if reads did not count. That would be A, the one that was just needed. The class can now do the exercise "A cache in memory".
  ar: |
    مثّلها ببطاقات ومكان يتسع لثلاث. اكتب الأولى والثانية والثالثة، ثم اقرأ الأولى، ثم اكتب رابعة، واسأل: أي بطاقة تخرج؟ الثانية. ثم اسأل: وأيها تخرج لو لم تُحسب القراءة استخدامًا؟ الأولى، وهي التي احتجنا إليها للتو. يستطيع المتدربون الآن حل التمرين الأول.
pictures:
  lru:
    caption:
      {
        en: 'A cache for three entries, from the oldest to the newest.',
        ar: يتسع هذا الـ cache لثلاثة عناصر، مرتبة من الأقدم إلى الأحدث.,
      }
    bars:
      - {
          label: { en: 'Set A, B, C', ar: كتابة A ثم B ثم C },
          parts: [{ size: 1, say: A }, { size: 1, say: B }, { size: 1, say: C }],
        }
      - {
          label: { en: Read A, ar: قراءة A },
          parts: [{ size: 1, say: B, tone: warn }, { size: 1, say: C }, { size: 1, say: A, tone: good }],
        }
      - {
          label: { en: 'Set D: B leaves', ar: 'كتابة D: يخرج B' },
          parts: [{ size: 1, say: C }, { size: 1, say: A }, { size: 1, say: D, tone: good }],
        }
examples:
  recently-viewed:
    js: |
      const viewed = new Map();

      function view(product) {
        viewed.delete(product);
        viewed.set(product, Date.now());
        if (viewed.size > 3) {
          const oldest = viewed.keys().next().value;
          viewed.delete(oldest);
        }
      }

      for (const product of ['tea', 'honey', 'coffee', 'tea', 'dates']) {
        view(product);
        console.log('viewed', product, '->', [...viewed.keys()].join(', '));
      }
    expect: ['tea -> honey, coffee, tea$', 'dates -> coffee, tea, dates$']
